/**
 * Serves HTTP on the node's port: metrics, health checks, the status page, and the resources of any
 * {@link dev.huck.service.http.ResourceProvider}.
 */
@org.jspecify.annotations.NullMarked
module dev.huck.service.http {
    requires transitive dev.huck.raft.api;
    requires dev.huck.common;
    requires com.fasterxml.jackson.core;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.transport;
    requires org.slf4j;
    requires static org.jspecify;

    exports dev.huck.service.http;

    uses dev.huck.service.http.ResourceProvider;

    provides dev.huck.raft.api.spi.Protocol with
            dev.huck.service.http.server.HttpProtocol;
    provides dev.huck.service.http.ResourceProvider with
            dev.huck.service.http.console.ConsoleResources,
            dev.huck.service.http.operations.OperationsResources,
            dev.huck.service.http.page.StatusPageResources;
}

/** Turns a state machine into a server program; see {@link dev.huck.server.HuckServer}. */
@org.jspecify.annotations.NullMarked
module dev.huck.server {
    requires transitive dev.huck.raft.api;
    requires dev.huck.common;
    requires org.slf4j;
    requires ch.qos.logback.classic;
    requires ch.qos.logback.core;
    requires info.picocli;
    requires static jdk.management;
    requires static org.jspecify;
    // Netty is needed only to notify systemd, and is present if the transport is.
    requires static io.netty.buffer;
    requires static io.netty.common;
    requires static io.netty.transport;
    requires static io.netty.transport.classes.epoll;
    requires static io.netty.transport.unix.common;

    exports dev.huck.server;

    provides ch.qos.logback.classic.spi.Configurator with
            dev.huck.server.logback.DefaultLogConfigurator;
    provides dev.huck.raft.api.spi.LiveSetting with
            dev.huck.server.LogLevelSetting;
}

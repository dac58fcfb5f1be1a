/** A client for Huck clusters that follows the leader, built on Lettuce. */
@org.jspecify.annotations.NullMarked
module dev.huck.client {
    requires transitive dev.huck.raft.api;
    requires dev.huck.common;
    requires static org.jspecify;
    requires io.netty.common;
    requires io.netty.transport;
    requires org.slf4j;

    // Lettuce is an automatic module, which can't declare its own requirements, so they are listed here.
    requires transitive lettuce.core;
    requires io.netty.handler;
    requires io.netty.resolver.dns;

    exports dev.huck.client;
    exports dev.huck.client.coordination;
}

/** RESP over Netty, for clients and peers on one port. Found by {@link java.util.ServiceLoader}; exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.transport.redcon {
    requires dev.huck.common;
    requires dev.huck.raft.api;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires jdk.net;
    requires org.slf4j;
    requires static org.jspecify;

    uses dev.huck.raft.api.spi.Protocol;

    provides dev.huck.raft.api.spi.TransportProvider with
            dev.huck.transport.redcon.RedconProvider;
}

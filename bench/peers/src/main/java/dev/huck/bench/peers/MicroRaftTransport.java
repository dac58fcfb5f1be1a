package dev.huck.bench.peers;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.MessageToByteEncoder;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Carries messages between MicroRaft nodes, which MicroRaft leaves to the application. There is one connection in each
 * direction. Kryo serializes on the connection's thread, to keep work off the node's thread, which is MicroRaft's
 * bottleneck.
 */
final class MicroRaftTransport implements Transport {
    private static final int LENGTH_BYTES = 4;
    private static final int BUFFER = 1 << 16;

    /** Huck's transport also uses epoll where it is available. */
    private static final boolean EPOLL = Epoll.isAvailable();

    private final EventLoopGroup threads =
            new MultiThreadIoEventLoopGroup(1, EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    private final Map<Object, ChannelFuture> links = new ConcurrentHashMap<>();
    private final List<Integer> ports;

    MicroRaftTransport(List<Integer> ports) {
        this.ports = ports;
    }

    /** Listens on a port and passes incoming messages to the node. */
    void listen(int port, RaftNode node) {
        new ServerBootstrap()
                .group(threads)
                .channel(EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(new LengthFieldBasedFrameDecoder(
                                        Integer.MAX_VALUE, 0, LENGTH_BYTES, 0, LENGTH_BYTES))
                                .addLast(new MessageDecoder(node));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), port)
                .syncUninterruptibly();
    }

    /** A message sent before the connection is established is lost, and MicroRaft sends it again. */
    @Override
    public void send(RaftEndpoint target, RaftMessage message) {
        ChannelFuture link = links.compute(
                target.getId(), (id, known) -> known == null || isLost(known) ? connect((Integer) id) : known);
        link.channel().writeAndFlush(message);
    }

    private static boolean isLost(ChannelFuture link) {
        return link.isDone() && !link.channel().isActive();
    }

    private ChannelFuture connect(int number) {
        return new Bootstrap()
                .group(threads)
                .channel(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                .handler(new MessageEncoder())
                .connect(InetAddress.getLoopbackAddress(), ports.get(number));
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    private static final class MessageEncoder extends MessageToByteEncoder<RaftMessage> {
        private final Kryo kryo = MicroRaftKryo.create();
        private final Output output = new Output(BUFFER, -1);

        @Override
        protected void encode(ChannelHandlerContext context, RaftMessage message, ByteBuf out) {
            output.reset();
            kryo.writeClassAndObject(output, message);
            out.writeInt(output.position()).writeBytes(output.getBuffer(), 0, output.position());
        }
    }

    private static final class MessageDecoder extends SimpleChannelInboundHandler<ByteBuf> {
        private final Kryo kryo = MicroRaftKryo.create();
        private final RaftNode node;

        MessageDecoder(RaftNode node) {
            this.node = node;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            node.handle((RaftMessage) kryo.readClassAndObject(new Input(ByteBufUtil.getBytes(frame))));
        }
    }
}

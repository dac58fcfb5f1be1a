package dev.huck.transport.redcon.resp;

import dev.huck.bench.parts.SetCommandWorkload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.redis.FixedRedisMessagePool;
import io.netty.handler.codec.redis.FixedRedisMessagePool.RedisReplyKey;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.RedisArrayAggregator;
import io.netty.handler.codec.redis.RedisBulkStringAggregator;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisEncoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/**
 * The baseline for {@link RequestDecoderBenchmark} and {@link ReplyBufferBenchmark}: the same work done by
 * netty-codec-redis, configured as its documentation recommends.
 */
@State(Scope.Thread)
@OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
public class NettyCodecBenchmark {
    private final DiscardingSocket socket = new DiscardingSocket();
    private final EmbeddedChannel channel = new EmbeddedChannel(
            socket,
            new RedisEncoder(),
            new RedisDecoder(),
            new RedisBulkStringAggregator(),
            new RedisArrayAggregator(1 << 20, 1));
    private final ByteBuf read;
    private final byte[] value = SetCommandWorkload.value();

    /** Puts the requests in a direct buffer, like the buffer of a socket. */
    public NettyCodecBenchmark() {
        byte[] pipeline = SetCommandWorkload.pipeline();
        read = Unpooled.wrappedBuffer(
                ByteBuffer.allocateDirect(pipeline.length).put(pipeline).flip());
    }

    /** Decodes a pipeline of SETs. */
    @Benchmark
    public void decode(Blackhole commands) {
        channel.writeInbound(read.retainedDuplicate());
        for (Object command = channel.readInbound(); command != null; command = channel.readInbound()) {
            commands.consume(command);
            ReferenceCountUtil.release(command);
        }
    }

    /** Encodes the replies to a pipeline of SETs. */
    @Benchmark
    public int ok() {
        for (int i = 0; i < SetCommandWorkload.BATCH_SIZE; i++) {
            write(FixedRedisMessagePool.INSTANCE.getSimpleString(RedisReplyKey.OK));
        }
        return socket.flushed();
    }

    /** Encodes the replies to a pipeline of GETs. */
    @Benchmark
    public int value() {
        for (int i = 0; i < SetCommandWorkload.BATCH_SIZE; i++) {
            write(new FullBulkStringRedisMessage(Unpooled.wrappedBuffer(value)));
        }
        return socket.flushed();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The returned future is the void promise.
    private void write(RedisMessage reply) {
        channel.write(reply, channel.voidPromise());
    }

    /** Discards the encoder's buffers, so the cost of sending many small buffers is not measured. */
    private static final class DiscardingSocket extends ChannelOutboundHandlerAdapter {
        private int bytes;

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            bytes += ((ByteBuf) message).readableBytes();
            ReferenceCountUtil.release(message);
        }

        int flushed() {
            int flushed = bytes;
            bytes = 0;
            return flushed;
        }
    }
}

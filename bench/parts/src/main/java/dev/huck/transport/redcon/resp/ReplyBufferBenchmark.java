package dev.huck.transport.redcon.resp;

import dev.huck.bench.parts.SetCommandWorkload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures encoding the replies to a pipeline and copying them into the socket's buffer. */
@State(Scope.Thread)
@OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
public class ReplyBufferBenchmark {
    private final ReplyBuffer replies = new ReplyBuffer(1 << 20, () -> Long.MAX_VALUE);
    private final ByteBuf socket = Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(1 << 20));
    private final byte[] value = SetCommandWorkload.value();

    /** Encodes the replies to a pipeline of SETs. */
    @Benchmark
    public int ok() {
        for (int i = 0; i < SetCommandWorkload.BATCH_SIZE; i++) {
            replies.ok();
        }
        return flush();
    }

    /** Encodes the replies to a pipeline of GETs. */
    @Benchmark
    public int value() {
        for (int i = 0; i < SetCommandWorkload.BATCH_SIZE; i++) {
            replies.bulk(value);
        }
        return flush();
    }

    private int flush() {
        replies.drainTo(socket.clear());
        return socket.readableBytes();
    }
}

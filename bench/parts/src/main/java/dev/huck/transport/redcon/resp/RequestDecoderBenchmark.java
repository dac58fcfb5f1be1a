package dev.huck.transport.redcon.resp;

import dev.huck.bench.parts.SetCommandWorkload;
import dev.huck.raft.api.Command;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;

/** Measures decoding commands from the bytes of one socket read. */
@State(Scope.Thread)
public class RequestDecoderBenchmark {
    private final RespRequestDecoder decoder = new RespRequestDecoder(1 << 20, 64 << 20, 256 << 20);
    private final ByteBuf read;

    /** Puts the requests in a direct buffer, like the buffer of a socket. */
    public RequestDecoderBenchmark() {
        byte[] pipeline = SetCommandWorkload.pipeline();
        read = Unpooled.wrappedBuffer(
                ByteBuffer.allocateDirect(pipeline.length).put(pipeline).flip());
    }

    /** Decodes a pipeline of SETs. */
    @Benchmark
    @OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
    public void decode(Blackhole commands) throws RespProtocolException {
        decoder.append(read.readerIndex(0));
        for (Command command = decoder.next(); command != null; command = decoder.next()) {
            commands.consume(command);
        }
    }
}

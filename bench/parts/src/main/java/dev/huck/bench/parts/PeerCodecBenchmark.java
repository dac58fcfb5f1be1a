package dev.huck.bench.parts;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures encoding and decoding, with checksum, of the message that carries a log entry from a leader to a follower.
 */
@State(Scope.Thread)
@OperationsPerInvocation(SetCommandWorkload.BATCH_SIZE)
public class PeerCodecBenchmark {
    private final PeerEnvelope envelope = new PeerEnvelope(
            1,
            1,
            2,
            "10.0.0.1:7481",
            new DataDirectoryIncarnation(1, 1),
            1,
            new Append(
                    1, 2, 1, 1, 1, new LogPosition(1, 1), List.of(new LogEntry(2, 1, SetCommandWorkload.entry())), 1));
    private final byte[] frame = PeerCodec.encode(envelope);

    /** Encodes the message, as the leader does for each follower. */
    @Benchmark
    public byte[] encode() {
        return PeerCodec.encode(envelope);
    }

    /** Decodes the message, as a follower does. */
    @Benchmark
    public PeerEnvelope decode() throws MalformedFrameException {
        return PeerCodec.decode(frame);
    }
}

package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;

/**
 * Ends each pipeline of writes with {@code WAITAOF 1 1 0}. The writes count as answered when that command is, because
 * only then has a replica synced them. A connection must send its whole pipeline at once.
 */
final class WaitAofProtocol implements LoadProtocol {
    private static final byte[] WAITAOF = RespSetGetProtocol.encode("WAITAOF", "1", "1", "0");

    private final LoadProtocol writes;
    private final int pipeline;
    private long written;

    WaitAofProtocol(LoadProtocol writes, int pipeline) {
        this.writes = writes;
        this.pipeline = pipeline;
    }

    @Override
    public int maxRequestBytes() {
        return writes.maxRequestBytes() + WAITAOF.length;
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        writes.writeNextRequest(out);
        if (++written % pipeline == 0) {
            out.put(WAITAOF);
        }
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        ProtocolReplyCounter all = writes.newReplyCounter(errors);
        int[] received = new int[1];
        return in -> {
            received[0] += all.count(in);
            int pipelines = received[0] / (pipeline + 1);
            received[0] %= pipeline + 1;
            return pipelines * pipeline;
        };
    }
}

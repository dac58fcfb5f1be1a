package dev.huck.engine.ratis;

import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * What Ratis has in an entry of its log: an entry of Huck, and before it who proposed it.
 *
 * @param run a random number of the run of a node
 * @param number of the proposal in that run
 * @param term the only term in which it counts; in another one the entry does nothing. So its node may propose it again in a
 *     later term once it has seen an entry of that
 * @param payload as in {@link dev.huck.raft.core.entry.Entries}
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Envelope(long run, long number, long term, byte[] payload) {
    private static final int HEADER = 24;

    ByteString encode() {
        byte[] bytes = ByteBuffer.allocate(HEADER + payload.length)
                .putLong(run)
                .putLong(number)
                .putLong(term)
                .put(payload)
                .array();
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    static Envelope decode(ByteString bytes) {
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        long run = in.getLong();
        long number = in.getLong();
        long term = in.getLong();
        byte[] payload = new byte[in.remaining()];
        in.get(payload);
        return new Envelope(run, number, term, payload);
    }
}

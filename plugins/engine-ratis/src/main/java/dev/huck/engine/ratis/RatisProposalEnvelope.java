package dev.huck.engine.ratis;

import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * The content of an entry in Ratis's log: a header that identifies the proposal, followed by a Huck log entry.
 *
 * @param run a random id of the proposing node's current process
 * @param number the proposal's sequence number within that process
 * @param term the only term in which the proposal is valid; committed in another term, the entry is a no-op. So the
 *     proposing node may safely propose it again once it has seen an entry of a later term
 * @param payload the Huck log entry, encoded by {@link dev.huck.runtime.entry.LogEntryCodec}
 */
@SuppressWarnings("ArrayRecordComponent") // envelopes are never compared
record RatisProposalEnvelope(long run, long number, long term, byte[] payload) {
    private static final int HEADER_BYTES = 24;

    ByteString encode() {
        byte[] bytes = ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .putLong(run)
                .putLong(number)
                .putLong(term)
                .put(payload)
                .array();
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    static RatisProposalEnvelope decode(ByteString bytes) {
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        long run = in.getLong();
        long number = in.getLong();
        long term = in.getLong();
        byte[] payload = new byte[in.remaining()];
        in.get(payload);
        return new RatisProposalEnvelope(run, number, term, payload);
    }
}

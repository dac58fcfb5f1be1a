package dev.huck.runtime.message;

import dev.huck.raft.api.spi.LogPosition;
import java.util.Collections;
import java.util.Map;

/**
 * The messages with which nodes compare digests of all commands that their state machines have applied, and of the
 * results, and checksums of their states, and with which they fetch a chosen state. They are handled outside the consensus core, which does not depend on them.
 */
public sealed interface DigestMessage extends PeerMessage {

    /** A visitor with one method for each record type, so that the compiler detects a handler that misses a type. */
    interface Handler {
        void on(DigestReport report);

        void on(DigestRequest question);

        void on(DigestReply answer);

        void on(ChecksumRequest request);

        void on(ChecksumReply reply);

        void on(ChosenStateRequest request);

        void on(ChosenStateChunk chunk);
    }

    /** Calls the handler's method for this record type. */
    void handle(Handler handler);

    @Override
    default void handle(PeerMessage.Handler handler) {
        handler.on(this);
    }

    /**
     * A state machine's applied index and its digest at that index. Sent to all members periodically.
     *
     * @param storeId the sender's store
     * @param index the last entry applied
     * @param digest the digest of all entries applied up to that index
     * @param wallNanos the sender's wall clock; 0 if the receiver may not understand it
     */
    record DigestReport(long storeId, long index, long digest, long wallNanos) implements DigestMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks another node for its state machine's digest at a log index.
     *
     * @param call a request number, repeated in the reply
     * @param index the entry
     */
    record DigestRequest(long call, long index) implements DigestMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The reply to a request for the digest at a log index.
     *
     * @param call the same value in request and reply
     * @param storeId the sender's store
     * @param index the same value in request and reply
     * @param oldest the first entry whose digest the sender still has
     * @param newest the last entry whose digest the sender has; for an index outside this range, {@code digest} is
     *     meaningless
     * @param digest the digest of all entries applied up to {@code index}
     */
    record DigestReply(long call, long storeId, long index, long oldest, long newest, long digest)
            implements DigestMessage {
        /** @return whether the sender has the digest */
        public boolean isKnown() {
            return index >= oldest && index <= newest;
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks another node for the checksum of its state.
     *
     * @param index an entry that has a command to compare the states
     */
    record ChecksumRequest(long index) implements DigestMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * Asks for a chunk of a snapshot of the state that the log has chosen. A node that lacks that state does not reply.
     *
     * @param storeId the sender's store
     * @param choiceIndex the entry of the choice
     * @param minIndex an entry that the snapshot must include
     * @param position the snapshot that is being received; ignored at offset 0
     */
    record ChosenStateRequest(long storeId, long choiceIndex, long minIndex, LogPosition position, long offset)
            implements DigestMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * A chunk of a snapshot of the chosen state.
     *
     * @param storeId the sender's store
     * @param total the length of the snapshot's file
     */
    @SuppressWarnings("ArrayRecordComponent") // these records are never compared, so array equality does not matter
    record ChosenStateChunk(long storeId, LogPosition position, long total, long offset, byte[] bytes)
            implements DigestMessage {
        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }

    /**
     * The checksum of a state. Sent to all members once it is computed, and on request.
     *
     * @param storeId the sender's store
     * @param index the last entry that the state includes
     * @param digest the digest of all entries up to that index; 0 without a checksum
     * @param parts the values of the checksum's parts, in their order; empty without a checksum
     */
    record ChecksumReply(long storeId, long index, Progress progress, long digest, Map<String, Long> parts)
            implements DigestMessage {
        /** How far the sender is with the checksum. */
        public enum Progress {
            /** The sender has not applied the entry yet. */
            BEHIND,
            COMPUTING,
            DONE,
            /** The sender has skipped the entry, has begun a later comparison, or is out of service. */
            UNAVAILABLE
        }

        /** Creates a reply without a checksum. */
        public ChecksumReply(long storeId, long index, Progress progress) {
            this(storeId, index, progress, 0, Collections.emptyMap());
        }

        @Override
        public void handle(Handler handler) {
            handler.on(this);
        }
    }
}

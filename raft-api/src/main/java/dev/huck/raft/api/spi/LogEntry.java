package dev.huck.raft.api.spi;

/**
 * A log entry. The payload is opaque to the store. The engine encodes the payload once and uses the same array for the
 * log, the peers and the state machine, so the array must never be modified.
 *
 * @param index the entry's index, from 1
 * @param term the entry's term, from 1, never lower than the term of the previous entry
 * @param payload the content, possibly empty; must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // the engine needs only identity; tests compare the contents themselves
public record LogEntry(long index, long term, byte[] payload) {

    /**
     * The entry's approximate size in memory and on disk.
     *
     * @return bytes
     */
    public int cost() {
        return payload.length + 32;
    }
}

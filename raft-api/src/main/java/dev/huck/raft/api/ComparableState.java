package dev.huck.raft.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * The state machine's state at one log index, captured so that the replicas can compare it while commands continue.
 *
 * @see Machine#comparableState
 */
@FunctionalInterface
public interface ComparableState {

    /**
     * Adds the captured state to a checksum. Called at most once, usually on a background thread, so it must not access
     * data that commands change. Leave out whatever may differ between correct replicas, such as caches and statistics.
     *
     * @param checksum receives the state
     * @throws IOException if the state can't be read; the replica then takes no part in this comparison
     */
    void addTo(StateChecksum checksum) throws IOException;

    /** Releases the captured state. Called exactly once, after the checksum was computed or abandoned. */
    default void discard() {}

    /**
     * Computes the checksum at once, while commands wait. Simple, but only suitable for small states.
     *
     * @param state reads the live state, on the calling thread
     * @return the computed checksum
     * @throws UncheckedIOException if {@code state} throws an {@link IOException}
     */
    static ComparableState blocking(ComparableState state) {
        StateChecksum computed = StateChecksum.of(state);
        return checksum -> checksum.addAll(computed);
    }

    /**
     * Combines the states of a state machine's components.
     *
     * @param states are added in this order, and discarded together
     * @return the whole state
     */
    static ComparableState allOf(List<ComparableState> states) {
        List<ComparableState> all = List.copyOf(states);
        return new ComparableState() {
            @Override
            public void addTo(StateChecksum checksum) throws IOException {
                for (ComparableState state : all) {
                    state.addTo(checksum);
                }
            }

            @Override
            public void discard() {
                all.forEach(ComparableState::discard);
            }
        };
    }

    /**
     * Compares the bytes of a snapshot. Use it only if every program that may run in one cluster writes equal states as equal
     * bytes. That excludes the order of a hash map, and a format that changes before the version in use rises.
     *
     * @param snapshot the result of {@link Machine#snapshot}, which is written and discarded
     * @return the captured state
     * @throws IllegalArgumentException if snapshots are disabled
     */
    static ComparableState of(Snapshot snapshot) {
        if (snapshot.isDisabled()) {
            throw new IllegalArgumentException("a disabled snapshot has no bytes to compare");
        }
        ComparableState state = new ComparableState() {
            @Override
            public void addTo(StateChecksum checksum) throws IOException {
                checksum.part("snapshot").addBytesOf(snapshot);
            }

            @Override
            public void discard() {
                snapshot.discard();
            }
        };
        return snapshot.isBlocking() ? blocking(state) : state;
    }
}

package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.sim.machine.RestoreCheck;
import dev.huck.runtime.node.OfflineReplica;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;

/** Checks that a node that loads the other program's snapshot gets the state of a node that has executed the writes. */
final class SnapshotExchangeCheck {
    private static final String GOING_BACK =
            ". So an upgraded node could neither go back nor send its snapshot to an old"
                    + " node. Mark a new field @Since, and leave it unused until that version is in use. A state machine that"
                    + " writes its own snapshots must keep their format until then";

    private final RecordedLogs files;
    private final RestoreCheck restores;
    private final Supplier<? extends Machine> oldProgram;
    private final Supplier<? extends Machine> newProgram;

    SnapshotExchangeCheck(
            RecordedLogs files,
            Supplier<? extends Machine> oldProgram,
            Supplier<? extends Machine> newProgram,
            RestoreCheck restores) {
        this.restores = restores;
        this.files = files;
        this.oldProgram = oldProgram;
        this.newProgram = newProgram;
    }

    static boolean hasSnapshots(OfflineReplica replica) {
        Snapshot snapshot = replica.capture();
        snapshot.discard();
        return !snapshot.isDisabled();
    }

    static UnsafeChangeException unreadableOldSnapshot(Exception cause) {
        return new UnsafeChangeException(
                "the new program can't read the old program's snapshot: " + reason(cause), cause);
    }

    /**
     * Runs the check on two replicas that have executed the same entries.
     *
     * @param when names the last of those entries
     */
    void run(OfflineReplica old, OfflineReplica changed, String when) throws IOException, UnsafeChangeException {
        if (!hasSnapshots(old) || !hasSnapshots(changed)) {
            return;
        }
        Path oldSnapshot = files.newPath();
        Path newSnapshot = files.newPath();
        old.save(oldSnapshot);
        try {
            changed.save(newSnapshot);
        } catch (IOException | RuntimeException e) {
            throw new UnsafeChangeException("the new program can't write a snapshot " + when + ": " + reason(e), e);
        }
        checkUpgrade(oldSnapshot, newSnapshot, changed, when);
        checkGoingBack(newSnapshot, changed);
        Files.delete(oldSnapshot);
        Files.delete(newSnapshot);
    }

    private void checkUpgrade(Path oldSnapshot, Path newSnapshot, OfflineReplica changed, String when)
            throws IOException, UnsafeChangeException {
        try (OfflineReplica upgraded = new OfflineReplica(files.newPath(), newProgram)) {
            try {
                upgraded.load(oldSnapshot);
            } catch (IOException | RuntimeException e) {
                throw unreadableOldSnapshot(e);
            }
            Optional<String> part = changed.firstDifference(upgraded);
            if (part.isEmpty()) {
                part = differenceInFields(changed, upgraded, oldSnapshot);
            }
            if (part.isEmpty() && !offersWholeState(changed)) {
                part = differenceInBytes(upgraded, newSnapshot);
            }
            if (part.isPresent()) {
                throw new UnsafeChangeException(
                        when + ", the new program has another '" + part.get() + "' if it executes"
                                + " the writes than if it loads the old program's snapshot. A write may fill a new field, or store"
                                + " something else, only once its context has the next version(). Loading must change no value");
            }
        }
    }

    /** Neither a checksum nor a snapshot has the fields whose version is not in use, although a write may have filled them. */
    private Optional<String> differenceInFields(OfflineReplica changed, OfflineReplica upgraded, Path oldSnapshot)
            throws IOException {
        if (!RestoreCheck.appliesTo(changed.machine())) {
            return Optional.empty();
        }
        try (OfflineReplica spare = new OfflineReplica(files.newPath(), newProgram)) {
            return restores.pathOfChangedField(
                    changed.machine(), upgraded.machine(), () -> RestartCheck.load(spare, oldSnapshot));
        }
    }

    /** A typed service on disk may offer only its timers. */
    private static boolean offersWholeState(OfflineReplica replica) {
        Optional<ComparableState> state = replica.machine().comparableState();
        state.ifPresent(ComparableState::discard);
        boolean isOnDisk = replica.machine().capability(DiskState.class).isPresent();
        return state.isPresent() && (!isOnDisk || replica.ownSchema().isEmpty());
    }

    /**
     * Compares the snapshots of a state machine that offers nothing else. Their order may be that of a hash map, so only the
     * frequencies of the bytes count, and only if those are the same for equal states, which a timestamp would prevent.
     */
    private Optional<String> differenceInBytes(OfflineReplica upgraded, Path newSnapshot)
            throws IOException, UnsafeChangeException {
        long[] before = countBytesAfterLoading(newSnapshot);
        long[] actual = countBytes(upgraded);
        boolean differs = !Arrays.equals(before, actual) && Arrays.equals(before, countBytesAfterLoading(newSnapshot));
        return differs ? Optional.of("snapshot") : Optional.empty();
    }

    private long[] countBytesAfterLoading(Path newSnapshot) throws IOException, UnsafeChangeException {
        try (OfflineReplica restarted = new OfflineReplica(files.newPath(), newProgram)) {
            try {
                restarted.load(newSnapshot);
            } catch (IOException | RuntimeException e) {
                throw new UnsafeChangeException("the new program can't read its own snapshot: " + reason(e), e);
            }
            return countBytes(restarted);
        }
    }

    private static long[] countBytes(OfflineReplica replica) throws IOException {
        long[] counts = new long[1 << Byte.SIZE];
        Snapshot snapshot = replica.capture();
        try {
            snapshot.writeTo(new DataOutputStream(new OutputStream() {
                @Override
                public void write(int value) {
                    counts[Byte.toUnsignedInt((byte) value)]++;
                }

                @Override
                public void write(byte[] bytes, int offset, int length) {
                    for (int i = offset; i < offset + length; i++) {
                        write(bytes[i]);
                    }
                }
            }));
        } finally {
            snapshot.discard();
        }
        return counts;
    }

    /** The new program's state is the measure, because that program may have removed a field on purpose. */
    private void checkGoingBack(Path newSnapshot, OfflineReplica changed) throws IOException, UnsafeChangeException {
        try (OfflineReplica downgraded = new OfflineReplica(files.newPath(), oldProgram)) {
            try {
                downgraded.load(newSnapshot);
            } catch (IOException | RuntimeException e) {
                throw new UnsafeChangeException(
                        "the old program can't read the new program's snapshot (" + reason(e) + ")" + GOING_BACK, e);
            }
            Optional<String> part = changed.firstDifference(downgraded);
            if (part.isPresent()) {
                throw new UnsafeChangeException("the old program reads another '" + part.get()
                        + "' from the new program's snapshot" + GOING_BACK);
            }
        }
    }

    private static String reason(Exception cause) {
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }
}

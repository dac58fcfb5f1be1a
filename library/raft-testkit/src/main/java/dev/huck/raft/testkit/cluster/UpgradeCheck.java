package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.testkit.cluster.RecordedLog.Start;
import dev.huck.raft.testkit.sim.machine.RestoreCheck;
import dev.huck.runtime.node.OfflineReplica;
import dev.huck.runtime.node.OfflineReplica.WriteResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds out whether a new program treats a group's entries and snapshots as the old program does. Both programs run side by
 * side, apart from the nodes, because a node that was stopped cleanly replays nothing, and because timing decides which node
 * sends a snapshot to which.
 */
final class UpgradeCheck {
    /** States are compared after each of this many writes. They may be large, so later gaps are an eighth of the writes. */
    private static final int WRITES_COMPARED_SINGLY = 128;

    private static final int MAX_QUOTED_CHARS = 200;
    private static final String ADVICE =
            ". Keep the old behaviour until the write's context has the next version(); see"
                    + " 'Changing a program' in the guide. If the behaviour is unchanged, it is not deterministic";

    private final RecordedLogs files;
    private final RecordedLog log;
    private final Supplier<? extends Machine> oldProgram;
    private final Supplier<? extends Machine> newProgram;
    private final RestoreCheck restores;
    private final boolean hasOtherMembers;
    private final long end;

    /** The last write that the programs have executed, in words. */
    private String lastWrite = "";

    UpgradeCheck(
            RecordedLogs files,
            RecordedLog log,
            Supplier<? extends Machine> oldProgram,
            Supplier<? extends Machine> newProgram,
            RestoreCheck restores,
            boolean hasOtherMembers) {
        this.restores = restores;
        this.files = files;
        this.log = log;
        this.oldProgram = oldProgram;
        this.newProgram = newProgram;
        this.hasOtherMembers = hasOtherMembers;
        this.end = log.lastIndex();
    }

    /**
     * Runs the check.
     *
     * @param snapshotIndex the last entry that the snapshots of all replicas include
     * @throws UnsafeChangeException if the change is not safe
     * @throws IOException if the old program or a file has failed
     */
    void run(long snapshotIndex) throws IOException, UnsafeChangeException {
        try (OfflineReplica old = new OfflineReplica(files.newPath(), oldProgram);
                OfflineReplica changed = new OfflineReplica(files.newPath(), newProgram)) {
            Start start = log.startFor(old.machine().versions().oldest());
            if (start == null) {
                return; // The group has no entries yet.
            }
            log.load(old, start, end);
            try {
                compare(old, changed, start, snapshotIndex);
            } finally {
                // A conflict of the schemas explains a failure better than a replay does, so it replaces that failure.
                checkSchema(old, changed);
            }
            log.markUpgraded();
        }
    }

    private void checkSchema(OfflineReplica old, OfflineReplica changed) throws IOException {
        while (log.isUpgraded() && old.index() < end) {
            old.apply(log.read(old.index() + 1));
        }
        // A young cluster may not have recorded its first schema yet.
        changed.checkSchema(log.isUpgraded() ? old.recordedSchema() : old.ownSchema(), hasOtherMembers);
    }

    private void compare(OfflineReplica old, OfflineReplica changed, Start first, long snapshotIndex)
            throws IOException, UnsafeChangeException {
        Start start = first;
        int oldest = changed.machine().versions().oldest();
        if (first.version() < oldest) {
            // A program that retires a version may rely on the snapshots that the nodes have taken since.
            while (old.index() < end && (old.version() < oldest || old.index() < snapshotIndex)) {
                old.apply(log.read(old.index() + 1));
            }
            if (old.version() < oldest || !SnapshotExchangeCheck.hasSnapshots(old)) {
                return; // The node refuses this program by itself.
            }
            Path snapshot = files.newPath();
            old.save(snapshot);
            start = new Start(old.index(), old.version(), snapshot);
        }
        try {
            log.load(changed, start, end);
        } catch (IOException | RuntimeException e) {
            throw SnapshotExchangeCheck.unreadableOldSnapshot(e);
        }
        replay(old, changed);
        log.addStart(start);
    }

    private void replay(OfflineReplica old, OfflineReplica changed) throws IOException, UnsafeChangeException {
        SnapshotExchangeCheck snapshots = new SnapshotExchangeCheck(files, oldProgram, newProgram, restores);
        compareStates(old, changed, "before the first write");
        long writes = 0;
        long compared = 0;
        long exchanged = 0;
        while (old.index() < end) {
            LogEntry entry = log.read(old.index() + 1);
            List<WriteResult> expected = old.apply(entry);
            compareResults(entry.index(), expected, applyToNewProgram(changed, entry));
            refuseEarlyUse(changed);
            writes += expected.size();
            boolean isLast = entry.index() == end;
            long gap = compared < WRITES_COMPARED_SINGLY || isLast ? 0 : compared / 8;
            if (writes > compared + gap) {
                compareStates(
                        old, changed, "after " + lastWrite + (writes > compared + 1 ? ", or an earlier one" : ""));
                compared = writes;
            }
            // A later write may remove the value that a snapshot loses, so the last state alone is not enough.
            if (isLast || writes > 2 * exchanged) {
                snapshots.run(old, changed, writes == 0 ? "before the first write" : "after " + lastWrite);
                exchanged = writes;
            }
        }
    }

    private void refuseEarlyUse(OfflineReplica changed) throws UnsafeChangeException {
        Optional<String> use = SchemaAware.of(changed.machine()).earlyUse();
        if (use.isPresent()) {
            throw new UnsafeChangeException("with the new program, " + lastWrite + " has " + use.get()
                    + ", because its version is not in use yet. Fill a new field and emit a new event only if the write's context"
                    + " has that version()");
        }
    }

    private static List<WriteResult> applyToNewProgram(OfflineReplica changed, LogEntry entry)
            throws UnsafeChangeException {
        try {
            return changed.apply(entry);
        } catch (IOException e) {
            throw new UnsafeChangeException(String.valueOf(e.getMessage()), e);
        }
    }

    private void compareResults(long index, List<WriteResult> expected, List<WriteResult> actual)
            throws UnsafeChangeException {
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            WriteResult either = (i < expected.size() ? expected : actual).get(i);
            lastWrite = describe(either.command()) + " at position " + index + ":" + either.ordinal() + " of the log";
            if (i >= expected.size() || i >= actual.size()) {
                throw new UnsafeChangeException("only one of the programs completes " + lastWrite + ADVICE);
            }
            if (!isSame(expected.get(i), actual.get(i))) {
                String before = describe(expected.get(i).reply());
                String after = describe(actual.get(i).reply());
                String results = before.equals(after)
                        ? "another result or other events"
                        : before + " with the old program, and " + after;
                throw new UnsafeChangeException(lastWrite + " gives " + results + " with the new one" + ADVICE);
            }
        }
    }

    /** Running nodes compare the text of an error, but a replay does not. */
    private boolean isSame(WriteResult old, WriteResult changed) {
        if (old.reply().isError() != changed.reply().isError()) {
            return false;
        }
        return (old.reply().isError() && !hasOtherMembers)
                || old.hash() == changed.hash()
                || old.hash() == changed.alternateHash();
    }

    private static void compareStates(OfflineReplica old, OfflineReplica changed, String when)
            throws UnsafeChangeException {
        Optional<String> part = old.firstDifference(changed);
        if (part.isPresent()) {
            throw new UnsafeChangeException(
                    "the states of the two programs differ in '" + part.get() + "' " + when + ADVICE);
        }
    }

    private static String describe(Command command) {
        if (command.name().equals("raft")) {
            return "the tick";
        }
        StringBuilder text = new StringBuilder(command.name());
        for (int i = 0; i < command.count() && text.length() <= MAX_QUOTED_CHARS; i++) {
            text.append(' ').append(command.string(i));
        }
        return "the write '" + shorten(text.toString()) + "'";
    }

    private static String describe(Result reply) {
        if (reply instanceof Result.Error error) {
            return "the error '" + shorten(error.message()) + "'";
        }
        if (reply instanceof Result.Int number) {
            return Long.toString(number.value());
        }
        if (reply instanceof Result.Bool bool) {
            return Boolean.toString(bool.value());
        }
        if (reply instanceof Result.Nil) {
            return "null";
        }
        boolean isText = reply instanceof Result.Bulk || reply instanceof Result.Simple;
        return shorten(isText ? reply.asString() : reply.toString());
    }

    private static String shorten(String text) {
        return text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "...";
    }
}

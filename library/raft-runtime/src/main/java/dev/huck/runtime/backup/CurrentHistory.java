package dev.huck.runtime.backup;

import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link History} to which a node writes, and the node's progress in it. All groups change the history together, so that a restore
 * never takes them from different ones. For the archiving thread, except {@link #get}.
 */
final class CurrentHistory {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** Two running copies of a cluster would otherwise abandon each other's histories without end. */
    private static final int MAX_BEGUN = 3;

    /** How long a group waits at the node's start for the checks of the others, which may have moved or have no quorum. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BackupPath root;
    private final long cluster;
    private final long writer;
    private final BooleanSupplier hasLeader;
    private volatile @Nullable History history;
    private ProgressFile progress;
    private int begun;

    /** The cluster ids of the groups that this node has archived before its start, and has not checked since. */
    private final Set<Long> unchecked = new HashSet<>();

    private @Nullable Long waitingSince;

    /** @param hasLeader whether the default group has a leader */
    CurrentHistory(BackupPath root, long cluster, long writer, BooleanSupplier hasLeader) {
        this.root = root;
        this.cluster = cluster;
        this.writer = writer;
        this.hasLeader = hasLeader;
        this.progress = new ProgressFile(ArchiveFolder.of(root, cluster), cluster, writer);
    }

    /** Looks whether another node has begun a history. */
    void refresh() throws IOException {
        History found = History.current(root, cluster);
        History old = history;
        if (old == null) {
            progress = new ProgressFile(found.folder(), cluster, writer);
            unchecked.addAll(progress.groups());
            history = found;
        } else if (found.number() > old.number()) {
            changeTo(found, "another node has found that");
        }
    }

    /** Abandons the history, because a group's log does not continue it. */
    void beginNext(String reason) throws IOException {
        if (begun == MAX_BEGUN) {
            throw new IOException(reason
                    + ", for the fourth time. If a copy of this cluster is running, give it another --backup-dir;"
                    + " then restart this node");
        }
        changeTo(get().beginNext(reason), reason);
        begun++;
    }

    private void changeTo(History next, String reason) throws IOException {
        LOG.warn(
                "the cluster has lost entries that were archived, as after a rollback of its volumes ({}). The backups begin anew in {};"
                        + " the abandoned history stays in {} for the retention period",
                reason,
                next.folder(),
                get().folder());
        progress = new ProgressFile(next.folder(), cluster, writer);
        unchecked.clear();
        history = next;
    }

    boolean isKnown() {
        return history != null;
    }

    /** Thread-safe. */
    History get() throws IOException {
        History known = history;
        if (known == null) {
            throw new IOException(root + " has not been listed yet");
        }
        return known;
    }

    ProgressFile progress() {
        return progress;
    }

    /**
     * Whether a group may add to its archive. A group that was idle before a rollback finds no difference, so it waits for the other
     * groups' checks; otherwise it would add new writes to the abandoned history.
     */
    boolean mayWrite(long group, Supplier<Set<Long>> checkedGroups) {
        if (unchecked.isEmpty()) {
            return true;
        }
        unchecked.removeAll(checkedGroups.get());
        if (waitingSince == null && hasLeader.getAsBoolean()) {
            waitingSince = System.nanoTime();
        }
        if (waitingSince != null && System.nanoTime() - waitingSince > MAX_WAIT_NANOS) {
            unchecked.clear();
        }
        return Set.of(group).containsAll(unchecked);
    }
}

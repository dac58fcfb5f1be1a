package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * Handles invitations to join another cluster. A node started without {@code --join} creates its own cluster, although
 * an operator may be about to add it elsewhere. If its own cluster has never had a command or a second member, the
 * invited node stops, and joins the inviting cluster at its next start. Thread-safe.
 */
final class ClusterInvitationHandler {
    private final boolean mayStop;
    private final Path data;
    private final NodeIdentityFile folder;
    private final SnapshotStore snapshots;
    private final Consumer<Throwable> stop;
    private volatile boolean used;
    private volatile @Nullable Invitation accepted;

    /** A request from a member of another cluster that this node join that cluster. */
    record Invitation(UUID cluster, JoinMode as) {
        static Invitation parse(String text) {
            String[] words = text.split(" ");
            return new Invitation(
                    UUID.fromString(words[0]), words[1].equals("LEARNER") ? JoinMode.LEARNER : JoinMode.JOINED);
        }

        @Override
        public String toString() {
            return cluster + " " + as;
        }
    }

    ClusterInvitationHandler(
            Options options, NodeIdentityFile folder, SnapshotStore snapshots, Consumer<Throwable> stop) {
        this.mayStop = options.joinsIfInvited();
        this.data = options.directory();
        this.folder = folder;
        this.snapshots = snapshots;
        this.stop = stop;
    }

    /**
     * Marks the cluster as used if the entry shows use. Called before the state machine receives the entry, and so
     * before any client has its reply.
     */
    void committed(LogEntry entry) {
        if (!used && LogEntryCodec.showsUse(entry, folder.name().store())) {
            used = true;
        }
    }

    /** Marks the cluster as used for a reason other than a log entry, so that this node declines invitations. */
    void markUsed() {
        used = true;
    }

    private boolean isUnused() {
        return !used && folder.origin() == JoinMode.CREATED && snapshots.newest() == null;
    }

    /**
     * Returns the reason why this node declines an invitation; empty if the sender should repeat the invitation until
     * this node has restarted.
     *
     * @param hasReplayedLog whether all entries committed before this start have been replayed through
     *     {@link #committed}
     * @param members the number of members in Ratis, including joining nodes
     */
    String invited(Invitation invitation, boolean hasReplayedLog, int members) {
        if (!mayStop || !isUnused() || members > 1) {
            return "ERR the node at " + folder.name().address() + " belongs to another cluster, and keeps its data;"
                    + " to join this one, it must be started with an empty directory and --join";
        }
        if (hasReplayedLog) {
            accepted = invitation;
            stop.accept(new HuckException.Stopped(
                    "INVITED this node is being added to another cluster: open this node again, and it joins"));
        }
        return "";
    }

    /**
     * Switches the directory to the inviting cluster, unless a write has arrived since the invitation. Called after
     * Ratis has stopped.
     */
    void onRatisStopped() throws IOException {
        Invitation invitation = accepted;
        if (invitation != null && isUnused()) {
            // Clear the cluster id first, so that a crash can't leave a partly deleted log in use.
            folder.setCluster(null, JoinMode.JOINED);
            FileUtils.deleteFully(data.resolve(RatisServer.LOG_FOLDER));
            LogDirectory.sync(data);
            folder.setCluster(invitation.cluster(), invitation.as());
        }
    }
}

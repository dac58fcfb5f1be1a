package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeFolder.Origin;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.boot.UnusedCluster;
import dev.huck.raft.core.host.RealDisk;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A node that is started without {@code --join} creates a cluster, though an operator may be about to add it to another one. If
 * its own has never had a command or another member, it stops, and belongs to the other one when it is opened again. Any thread.
 */
final class Founder {
    private final boolean mayStop;
    private final RealDisk disk;
    private final NodeFolder folder;
    private final SnapshotFiles snapshots;
    private final Consumer<Throwable> stop;
    private volatile boolean used;
    private volatile @Nullable Invitation accepted;

    /** What a member of another cluster sends. */
    record Invitation(UUID cluster, Origin as) {
        static Invitation parse(String text) {
            String[] words = text.split(" ");
            return new Invitation(
                    UUID.fromString(words[0]), words[1].equals("LEARNER") ? Origin.LEARNER : Origin.JOINED);
        }

        @Override
        public String toString() {
            return cluster + " " + as;
        }
    }

    Founder(Options options, RealDisk disk, NodeFolder folder, SnapshotFiles snapshots, Consumer<Throwable> stop) {
        this.mayStop = options.joinsIfInvited();
        this.disk = disk;
        this.folder = folder;
        this.snapshots = snapshots;
        this.stop = stop;
    }

    /** Sees each entry before the machine does, so before any client has its reply. */
    void committed(LogEntry entry) {
        if (!used && UnusedCluster.isUse(entry, folder.name().store())) {
            used = true;
        }
    }

    /** The cluster has to stay for another reason than an entry. */
    void keep() {
        used = true;
    }

    private boolean isUnused() {
        return !used && folder.origin() == Origin.CREATED && snapshots.newest() == null;
    }

    /**
     * Returns why this node declines; empty if the invitation is to be repeated until the node is back.
     *
     * @param hasSeenItsLog whether all that was committed before this start has been {@link #committed} again
     * @param members how many Ratis has, with those that are joining
     */
    String invited(Invitation invitation, boolean hasSeenItsLog, int members) {
        if (!mayStop || !isUnused() || members > 1) {
            return "ERR the node at " + folder.name().address() + " belongs to another cluster, and keeps its data;"
                    + " to join this one, it must be started with an empty directory and --join";
        }
        if (hasSeenItsLog) {
            accepted = invitation;
            stop.accept(new HuckException.Stopped(
                    "INVITED this node is being added to another cluster: open this node again, and it joins"));
        }
        return "";
    }

    /** Once Ratis has stopped: follows the invitation, unless a write has come in since. */
    void stopped() throws IOException {
        Invitation invitation = accepted;
        if (invitation != null && isUnused()) {
            folder.belongsTo(null, Origin.JOINED); // So that a crash leaves no half of a log.
            disk.deleteFolder(RatisServer.LOG);
            disk.forceFolder("");
            folder.belongsTo(invitation.cluster(), invitation.as());
        }
    }
}

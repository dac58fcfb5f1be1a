package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Scans a damaged log to find out whether the cluster has other members, which may hold the damaged entries. The node
 * file also lists removed members, so the newest readable configuration decides, unless a later configuration may be
 * among the damaged entries.
 */
final class MembershipLogScanner {
    private Configuration newest;
    private long lastDamaged;

    private MembershipLogScanner(Configuration newest) {
        this.newest = newest;
    }

    /**
     * Returns whether the cluster has, or may have, other members.
     *
     * @param record this node's identity; the node has heard from at least one peer
     * @param store the damaged log
     * @param snapshot the newest snapshot; null if there is none
     * @throws IOException if the log can't be read for another reason than damage
     */
    static boolean hasOtherMembers(NodeRecord record, LogStore store, @Nullable SnapshotInfo snapshot)
            throws IOException {
        MembershipLogScanner members =
                new MembershipLogScanner(snapshot == null ? Configuration.EMPTY : snapshot.configuration());
        long next = store.base().index() + 1;
        while (next <= store.last().index()) {
            try {
                store.read(next, members::visit);
                next = store.last().index() + 1;
            } catch (CorruptLogException e) {
                members.lastDamaged = Math.max(next, e.through());
                next = members.lastDamaged + 1;
            }
        }
        return members.lastDamaged > members.newest.index()
                || members.newest.members().stream().anyMatch(member -> member.storeId() != record.storeId());
    }

    private boolean visit(LogEntry entry) {
        if (entry.index() > newest.index() && LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
            newest = LogEntryCodec.configuration(entry.index(), entry.payload());
        }
        return true;
    }
}

package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.bootstrap.ClusterBootstrap;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;

/**
 * Executes the decisions of {@link ClusterBootstrap} on this node's log and consensus core. Runs only on the event-loop thread.
 */
final class BootstrapNodeAdapter implements ClusterBootstrap.NodeCallbacks {
    /** The store id of the fictitious leader of term 1, which appears to send the first entry and never sends again. */
    private static final long FICTITIOUS_LEADER = -1;

    private final RaftGroupComponents group;
    private final RaftEventLoop loop;

    BootstrapNodeAdapter(RaftGroupComponents group, RaftEventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    @Override
    public Configuration configuration() {
        return group.raft.configuration();
    }

    @Override
    public boolean hasLeader() {
        return group.raft.leader() != 0;
    }

    @Override
    public long timeAmong(Configuration first) {
        return group.clocks == null ? group.host.clock().nanos() : group.clocks.timeAmong(first);
    }

    @Override
    public void write(ClusterBootstrap.FileTask work, Runnable then) {
        group.writer.run(store -> work.run(), () -> group.mailbox.post(then));
    }

    /**
     * Starts the log as if a leader had sent the entry that lists the members. The members then elect a leader, as
     * after any leader failure. The cluster's id is written last, so a restart before that point repeats the whole
     * creation.
     */
    @Override
    public void createCluster(long cluster, byte[] first, Runnable then) {
        if (group.host.options().restore().isPresent()) {
            // A backup is restored before a node opens its log. The other nodes keep their promises meanwhile.
            group.failed.accept(new HuckException.Stopped("RESTORING this node was elected to create the cluster: open"
                    + " this node again, and it restores the backup"));
            return;
        }
        group.peers.setClusterId(cluster);
        group.mailbox.post((Runnable) () -> {
            if (group.raft.last().index() == 0) {
                loop.step(new RaftEvent.MessageReceived(new RaftMessage.Append(
                        FICTITIOUS_LEADER,
                        group.record.storeId(),
                        1,
                        0,
                        0,
                        LogPosition.START,
                        List.of(new LogEntry(1, 1, first)),
                        0)));
            }
            // Sync in the next event-loop iteration, because this iteration's writes have not been issued yet.
            group.mailbox.post((Runnable) () -> group.writer.sync(() ->
                    group.writer.changeRecord(record -> record.withCluster(cluster), () -> group.mailbox.post(then))));
        });
    }

    @Override
    public void registerWithCluster() {
        loop.registerWithCluster();
    }
}

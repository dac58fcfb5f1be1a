package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.replica.recovery.CreatedClusterMarker;
import dev.huck.raft.core.replica.recovery.UnusedClusterMarker;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Detects that this node has created its own cluster by mistake. A node started with an empty directory and no join
 * address creates a cluster, although it may have been meant for another cluster. There are two signs of that: an
 * operator adds the node to another cluster, or members of another cluster send messages to a node that ran at this
 * address before. No data is ever discarded. Runs only on the event-loop thread, unless stated otherwise.
 */
final class AccidentalClusterGuard {
    private final RaftGroupComponents group;
    private final RaftEventLoop loop;
    private final NodeEnvironment environment;
    private final Options options;
    private final AtomicBoolean foreignMessageSeen = new AtomicBoolean();

    AccidentalClusterGuard(RaftGroupComponents group, RaftEventLoop loop) {
        this.group = group;
        this.loop = loop;
        this.environment = group.host.environment();
        this.options = group.host.options();
    }

    /** Whether this node was started without a cluster to join and is the only member of its cluster. Thread-safe. */
    private boolean isSelfCreatedSingleNode() {
        Configuration configuration = loop.view().configuration();
        return options.join().isEmpty()
                && options.discover().isEmpty()
                && configuration.members().size() == 1
                && configuration.member(group.record.storeId()) != null;
    }

    /**
     * Handles an invitation from the leader of another cluster. The leader repeats the invitation until this node has
     * restarted without a cluster.
     *
     * @param decline runs if this node stays in its own cluster
     */
    void onInvitation(String leader, Runnable decline) {
        if (!options.joinsIfInvited() || !isSelfCreatedSingleNode()) {
            decline.run();
            return;
        }
        markIfUnused(unused -> {
            if (unused) {
                group.failed.accept(new HuckException.Stopped("INVITED the node at " + leader
                        + " adds this node to its cluster: open this node again, and it joins"));
            } else {
                decline.run();
            }
        });
    }

    /**
     * Called when a member of another cluster expects one of its peers at this node's address. Stops this node, unless its cluster is in
     * use and an operator has chosen it. Thread-safe.
     */
    void onForeignClusterMessage(String sender) {
        if (isSelfCreatedSingleNode() && foreignMessageSeen.compareAndSet(false, true)) {
            group.mailbox.post((Runnable) () -> recordCaller(sender));
        }
    }

    private void recordCaller(String sender) {
        boolean[] isRecorded = new boolean[1];
        group.writer.run(
                store -> isRecorded[0] = CreatedClusterMarker.recordCaller(environment.disk(), sender), () -> {});
        markIfUnused(unused -> {
            if (unused || isRecorded[0]) {
                group.failed.accept(CreatedClusterMarker.refusal(sender, options.directory(), unused));
            }
        });
    }

    private void markIfUnused(Consumer<Boolean> then) {
        boolean[] unused = new boolean[1];
        group.writer.run(
                store ->
                        unused[0] = UnusedClusterMarker.markIfUnused(environment.disk(), store, group.record.storeId()),
                () -> group.mailbox.post((Runnable) () -> then.accept(unused[0])));
    }
}

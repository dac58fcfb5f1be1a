package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.replica.recovery.UnusedClusterMarker;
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
    private final long startedAt;
    private final AtomicBoolean foreignMessageSeen = new AtomicBoolean();

    AccidentalClusterGuard(RaftGroupComponents group, RaftEventLoop loop) {
        this.group = group;
        this.loop = loop;
        this.environment = group.host.environment();
        this.options = group.host.options();
        this.startedAt = environment.nanoTime();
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
     * Called when a member of another cluster expects one of its peers at this node's address. Stops this node if its
     * cluster is unused or new. Thread-safe.
     */
    void onForeignClusterMessage(String sender) {
        if (isSelfCreatedSingleNode() && foreignMessageSeen.compareAndSet(false, true)) {
            group.mailbox.post((Runnable) () -> markIfUnused(unused -> {
                if (unused || isRecentlyCreated()) {
                    group.failed.accept(refusal(sender, unused));
                }
            }));
        }
    }

    /**
     * Whether this cluster was created within the join timeout. An older cluster in use is not stopped by foreign
     * nodes, because addresses get reused.
     */
    private boolean isRecentlyCreated() {
        return group.record.incarnation().number() == 1
                && options.restore().isEmpty()
                && environment.nanoTime() - startedAt < options.joinTimeout().toNanos();
    }

    private void markIfUnused(Consumer<Boolean> then) {
        boolean[] unused = new boolean[1];
        group.writer.run(
                store ->
                        unused[0] = UnusedClusterMarker.markIfUnused(environment.disk(), store, group.record.storeId()),
                () -> group.mailbox.post((Runnable) () -> then.accept(unused[0])));
    }

    private HuckException refusal(String sender, boolean unused) {
        String rejoin = "start this node with --join " + sender + " --readmit";
        return new HuckException.StartFailed(
                "ERR the node at " + sender
                        + " calls a member of its cluster at this address, but this node was started"
                        + " with an empty directory and would be a second cluster. If the member's directory still"
                        + " exists, start with that (--dir). If it is lost, "
                        + (unused
                                ? rejoin
                                : "move this directory away (it has writes that the other cluster lacks), and "
                                        + rejoin)
                        + ". To create a new cluster, use an empty directory and another address",
                null);
    }
}

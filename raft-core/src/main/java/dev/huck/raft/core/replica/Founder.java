package dev.huck.raft.core.replica;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.core.boot.UnusedCluster;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.env.Environment;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Detects that this node has created its own cluster by mistake. A node started with an empty directory and no join
 * address creates a cluster, although it may have been meant for another cluster. There are two signs of that: an
 * operator adds the node to another cluster, or members of another cluster send messages to a node that ran at this
 * address before. No data is ever discarded. Runs only on the event-loop thread, unless stated otherwise.
 */
final class Founder {
    private final Group group;
    private final EventLoop loop;
    private final Environment environment;
    private final Options options;
    private final long startedAt;
    private final AtomicBoolean wasCalled = new AtomicBoolean();

    Founder(Group group, EventLoop loop) {
        this.group = group;
        this.loop = loop;
        this.environment = group.host.environment();
        this.options = group.host.options();
        this.startedAt = environment.nanoTime();
    }

    /** Whether this node was started without a cluster to join and is the only member of its cluster. Thread-safe. */
    private boolean isAlone() {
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
    void invited(String leader, Runnable decline) {
        if (!options.joinsIfInvited() || !isAlone()) {
            decline.run();
            return;
        }
        giveUpIfUnused(unused -> {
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
    void calledAsAnother(String sender) {
        if (isAlone() && wasCalled.compareAndSet(false, true)) {
            group.mailbox.post((Runnable) () -> giveUpIfUnused(unused -> {
                if (unused || isNew()) {
                    group.failed.accept(refusal(sender, unused));
                }
            }));
        }
    }

    /**
     * Whether this cluster was created within the join timeout. An older cluster in use is not stopped by foreign
     * nodes, because addresses get reused.
     */
    private boolean isNew() {
        return group.record.incarnation().number() == 1
                && options.restore().isEmpty()
                && environment.nanoTime() - startedAt < options.joinTimeout().toNanos();
    }

    private void giveUpIfUnused(Consumer<Boolean> then) {
        boolean[] unused = new boolean[1];
        group.writer.run(
                store -> unused[0] = UnusedCluster.mark(environment.disk(), store, group.record.storeId()),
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

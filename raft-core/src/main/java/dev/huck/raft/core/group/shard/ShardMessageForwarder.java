package dev.huck.raft.core.group.shard;

import dev.huck.raft.core.server.connection.LocalClient;
import dev.huck.raft.core.server.machine.AppliedWriteContext.PublishedMessage;
import dev.huck.raft.core.server.machine.InternalLogCommands;
import dev.huck.raft.core.server.machine.MessageSource;
import dev.huck.raft.core.server.pubsub.SubscriptionRegistry;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Passes a shard's messages on to the default group, where the subscribers are. Every replica keeps the messages that its node has not
 * delivered yet, and a new leader sends them again; each node drops the duplicates. Used on the shard's state machine thread.
 */
final class ShardMessageForwarder {
    private static final long MAX_KEPT_BYTES = 1 << 20;
    private static final int OVERHEAD_BYTES = 128;

    /** Longer than an election. A node that has restarted may no longer recognize older messages as duplicates. */
    private static final long MAX_KEPT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Kept(PublishedMessage message, MessageSource source, long since) {
        long bytes() {
            return OVERHEAD_BYTES + (long) message.channel().length + message.content().length;
        }
    }

    private final ShardAgent.Server home;
    private final ShardAgent.Server replica;
    private final long group;
    private final BooleanSupplier canDropDuplicates;
    private final LocalClient publisher;
    private final ArrayDeque<Kept> kept = new ArrayDeque<>();
    private long keptBytes;
    private long resentInTerm;

    /** @param canDropDuplicates whether all nodes speak protocol 5 */
    ShardMessageForwarder(
            ShardAgent.Server home, ShardAgent.Server replica, long group, BooleanSupplier canDropDuplicates) {
        this.home = home;
        this.replica = replica;
        this.group = group;
        this.canDropDuplicates = canDropDuplicates;
        this.publisher = LocalClient.forwarding(home.context(), home.runner());
        publisher.waitForLeaders();
    }

    void onPublished(PublishedMessage message, long index, int ordinal) {
        boolean isLeader = replica.context().replicator().isLeader();
        if (!canDropDuplicates.getAsBoolean()) {
            if (isLeader) {
                publisher.write(InternalLogCommands.publish(message.channel(), message.content(), message.isSharded()));
            }
            return;
        }
        if (replica.runner().startup().versionInUse() == 0) {
            return; // The replica replays entries from before its start.
        }
        resendIfNewLeader();
        Kept next = new Kept(message, new MessageSource(group, replica.runner().currentTerm(), index, ordinal), now());
        kept.add(next);
        keptBytes += next.bytes();
        if (isLeader && resentInTerm == replica.context().replicator().leaderTerm()) {
            send(next);
        }
    }

    void resendIfNewLeader() {
        long now = now();
        SubscriptionRegistry subscriptions = home.context().pubSub().subscriptions();
        while (!kept.isEmpty()
                && (keptBytes > MAX_KEPT_BYTES
                        || now - kept.getFirst().since() > MAX_KEPT_NANOS
                        || subscriptions.isDelivered(kept.getFirst().source()))) {
            keptBytes -= kept.remove().bytes();
        }
        long term = replica.context().replicator().leaderTerm();
        if (term != 0 && term != resentInTerm) {
            resentInTerm = term;
            kept.forEach(this::send);
        }
    }

    private void send(Kept each) {
        publisher.write(InternalLogCommands.publish(each.message(), each.source()));
    }

    private long now() {
        return replica.context().clock().getAsLong();
    }

    /** Thread-safe. */
    void close() {
        publisher.close();
    }
}

package dev.huck.engine.ratis;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.snapshot.SnapshotScheduler;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the membership changes that the leader of a group plans. A change is one attempt at this node's division, so
 * it can't take effect later under another leader. Thread-safe; never blocks.
 *
 * <p>A node that gets a group again has the peer id of its earlier replica. If it replayed a configuration in which that
 * replica voted, Ratis would let it vote without the entries that the earlier replica acknowledged. So the leader first takes a
 * snapshot, with which Ratis begins every join.
 *
 * @param thread for the calls to Ratis, which wait for its lock
 * @param nodes returns the members of the default group; null in that group, whose leader only promotes learners
 */
record ReplicaMembershipChanger(
        Executor thread,
        RatisDivision ratis,
        RatisStateMachineAdapter applier,
        SnapshotScheduler snapshots,
        RatisAgreedConfiguration agreed,
        @Nullable Supplier<List<RaftPeer>> nodes) {

    /** Makes a change, unless the configuration differs from that of the given status. */
    CompletionStage<Void> change(NodeStatus basis, MembershipChange change) {
        if (!agreed.isMember()) {
            // Only the founder of a restored group knows its first command, so no other replica may lead before that.
            return CompletableFuture.failedFuture(new HuckException.Busy("BUSY the group has no configuration yet"));
        }
        Map<RatisMemberId, Boolean> before = new HashMap<>();
        basis.members()
                .forEach(each ->
                        before.put(new RatisMemberId(each.storeId(), each.address(), each.id()), !each.voter()));
        long index = basis.configuration().index();
        return CompletableFuture.supplyAsync(() -> apply(change, before), thread)
                .thenCompose(after -> requireSupport(before, after)
                        .thenComposeAsync(checked -> requireLoaded(basis, after), thread)
                        .thenComposeAsync(checked -> snapshotIfAnyReturns(before, after, index), thread)
                        .thenComposeAsync(saved -> setConfiguration(before, after, index), thread))
                .exceptionally(failure -> {
                    throw failure.getCause() instanceof HuckException refusal
                            ? refusal
                            : new HuckException.OutcomeUnknown(
                                    "UNKNOWN the change may have taken effect: " + RatisServer.rootMessage(failure));
                });
    }

    private Map<RatisMemberId, Boolean> apply(MembershipChange change, Map<RatisMemberId, Boolean> before) {
        Map<RatisMemberId, Boolean> after = new HashMap<>(before);
        for (MembershipChange.Step step : change.steps()) {
            Map<RatisMemberId, Boolean> candidates = step.kind() == MembershipChange.Kind.ADD_LEARNER && nodes != null
                    ? RatisMembershipChanger.learnerFlags(nodes.get())
                    : before;
            RatisMemberId member = RatisMembershipChanger.requireMember(step.member(), candidates);
            switch (step.kind()) {
                case ADD_LEARNER -> after.putIfAbsent(member, true);
                case PROMOTE -> after.put(member, false);
                case REMOVE -> after.remove(member);
                case ADD_VOTER, DEMOTE, MOVE -> throw RatisUnsupportedFeatures.command(step.kind() + " in a group");
            }
        }
        return after;
    }

    /** Refuses a new replica that reports that it does not support the group's version. */
    private CompletableFuture<Void> requireSupport(
            Map<RatisMemberId, Boolean> before, Map<RatisMemberId, Boolean> after) {
        int inUse = agreed.configuration().machine();
        return CompletableFuture.allOf(after.keySet().stream()
                .filter(each -> !before.containsKey(each))
                .map(each -> ratis.askVersions(each, inUse)
                        .exceptionally(failure -> new VersionReport(null, 0))
                        .thenAccept(report -> report.requireSupport(inUse, each.id())))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Refuses to promote a learner that is loading a snapshot, because Ratis only knows how far the learner's log reaches. */
    private CompletableFuture<Void> requireLoaded(NodeStatus basis, Map<RatisMemberId, Boolean> after) {
        return CompletableFuture.allOf(basis.members().stream()
                .filter(each -> !each.voter())
                .map(each -> new RatisMemberId(each.storeId(), each.address(), each.id()))
                .filter(each -> !after.getOrDefault(each, true))
                .map(each -> ratis.ask(each.peer(true), PeerRequestHandler.appliedIndexRequest())
                        .thenAccept(applied -> {
                            if (Long.parseLong(applied) < Math.max(1, basis.snapshotIndex())) {
                                throw new HuckException.Busy("BUSY " + each.id() + " has not loaded its snapshot");
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Long> snapshotIfAnyReturns(
            Map<RatisMemberId, Boolean> before, Map<RatisMemberId, Boolean> after, long index) {
        if (after.keySet().stream()
                .noneMatch(each -> !before.containsKey(each) && applier.hasBeenMember(each.peerId()))) {
            return CompletableFuture.completedFuture(index);
        }
        return snapshots.take().thenApply(saved -> {
            if (saved < index) {
                throw new HuckException.Busy("BUSY the snapshot is older than the configuration");
            }
            return saved;
        });
    }

    private CompletionStage<Void> setConfiguration(
            Map<RatisMemberId, Boolean> before, Map<RatisMemberId, Boolean> after, long index) {
        // The status of the default group has the index of the agreed configuration, so only its members are compared.
        if (nodes != null
                && ratis.queryDivision(division -> division.getRaftConf().getLogEntryIndex() + 1)
                                .orElse(-1L)
                        != index) {
            throw new HuckException.Rejected("ERR the members have changed");
        }
        try {
            return ratis.setConfiguration(RatisMembershipChanger.compareAndSet(before, after))
                    .thenAccept(reply -> {
                        if (!reply.isSuccess()) {
                            throw new CompletionException(reply.getException());
                        }
                    });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}

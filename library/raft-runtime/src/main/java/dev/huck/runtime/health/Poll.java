package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A poll in progress. Used on the poller's thread. */
final class Poll {
    /** A member that does not answer is asked through this many others. */
    private static final int MAX_INTERMEDIARIES = 2;

    final long number;
    final long beganAt;
    final NodeStatus status;
    final List<CompletableFuture<ClusterHealth>> callers;

    /** By the id of their node. */
    final Map<String, NodeReport> replies = new HashMap<>();

    /** The ids of the nodes whose replies have come only through another node. */
    final Set<String> indirect = new HashSet<>();

    int timeouts;

    Poll(long number, long beganAt, NodeStatus status, List<CompletableFuture<ClusterHealth>> callers) {
        this.number = number;
        this.beganAt = beganAt;
        this.status = status;
        this.callers = callers;
    }

    boolean isFresh() {
        return !callers.isEmpty();
    }

    LinkTable links() {
        return new LinkTable(replies, isFresh());
    }

    void onReply(HealthFrame reply) {
        for (MemberInfo member : status.members()) {
            if (member.storeId() == reply.storeId()) {
                boolean isFirst = replies.put(member.id(), reply.report()) == null;
                if (reply.detour() == null) {
                    indirect.remove(member.id());
                } else if (isFirst) {
                    indirect.add(member.id());
                }
            }
        }
    }

    List<MemberInfo> missing() {
        return status.members().stream()
                .filter(member -> !replies.containsKey(member.id()))
                .toList();
    }

    /** Returns the other members that a fresh poll asks again, because they could not confirm a link yet. */
    List<MemberInfo> inDoubt() {
        LinkTable links = links();
        return status.members().stream()
                .filter(member -> isFresh() && !member.id().equals(status.id()) && links.isInDoubt(member.id()))
                .toList();
    }

    /** Returns some members that this node reaches, and that say that they reach the given one. */
    List<MemberInfo> intermediariesTo(MemberInfo target) {
        return status.members().stream()
                .filter(member -> !member.id().equals(status.id()) && !indirect.contains(member.id()))
                .filter(member -> replies.getOrDefault(member.id(), NodeReport.EMPTY)
                        .links()
                        .getOrDefault(target.id(), LinkState.SILENT)
                        .carriesSmallFrames())
                .limit(MAX_INTERMEDIARIES)
                .toList();
    }
}

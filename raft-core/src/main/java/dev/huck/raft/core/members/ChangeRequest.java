package dev.huck.raft.core.members;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MembershipChange;
import dev.huck.raft.api.MembershipChange.Kind;
import dev.huck.raft.api.internal.HostPort;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.contract.Cluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A membership change requested by an operator. The change may name new nodes by address alone, and then waits until
 * those nodes have sent their identity.
 */
public final class ChangeRequest {
    final MembershipChange change;
    final CompletableFuture<Void> future;
    private final TreeMap<String, Member> newcomers = new TreeMap<>();
    private final Set<String> awaited = new TreeSet<>();
    /**
     * The store ids of the named members, fixed at the time of the request, because other nodes may take their ids or
     * addresses while the request waits.
     */
    private final Map<String, Long> meant = new HashMap<>();

    ChangeRequest(MembershipChange change, Configuration configuration, CompletableFuture<Void> future) {
        this.change = change;
        this.future = future;
        for (MembershipChange.Step step : change.steps()) {
            boolean adds = step.kind() == Kind.ADD_VOTER || step.kind() == Kind.ADD_LEARNER;
            Member there = find(configuration, step.member());
            if (there != null) {
                meant.put(step.member(), there.storeId());
            } else if (adds) {
                awaited.add(step.member());
            }
        }
    }

    /**
     * @return the error if the change is invalid in every configuration; otherwise null
     */
    @Nullable
    HuckException wrong() {
        for (MembershipChange.Step step : change.steps()) {
            String address = step.kind() == Kind.MOVE ? step.address() : step.member();
            if ((step.kind() == Kind.MOVE || awaited.contains(address))
                    && HostPort.parse(address).filter(HostPort::isComplete).isEmpty()) {
                return new HuckException.Rejected("ERR invalid address '" + address + "': expected host:port");
            }
        }
        return null;
    }

    /** @return addresses of the nodes that have not sent their identity yet */
    Set<String> awaited() {
        return awaited;
    }

    boolean wantsLearner(String address) {
        return change.steps().stream()
                .anyMatch(
                        step -> step.kind() == Kind.ADD_LEARNER && step.member().equals(address));
    }

    /** Records the identity that an invited node has sent. */
    void introduced(Member newcomer) {
        if (awaited.remove(newcomer.address())) {
            newcomers.put(newcomer.address(), newcomer);
        }
    }

    /** @return the nodes that this change adds */
    List<Member> newcomers() {
        return List.copyOf(newcomers.values());
    }

    static @Nullable Member find(Configuration configuration, String idOrAddress) {
        for (Member member : configuration.members()) {
            if (member.nodeId().equals(idOrAddress) || member.address().equals(idOrAddress)) {
                return member;
            }
        }
        return null;
    }

    /**
     * Converts the request into a change for the consensus core, once all identities are known.
     *
     * @param configuration the current configuration
     * @return the change, with members named by store id
     * @throws HuckException.Rejected if a member is unknown
     */
    Change resolve(Configuration configuration) {
        List<Change.Step> steps = new ArrayList<>();
        for (MembershipChange.Step step : change.steps()) {
            Member newcomer = newcomers.get(step.member());
            long store = newcomer == null ? meant.getOrDefault(step.member(), 0L) : newcomer.storeId();
            Member there = configuration.member(store);
            if (there == null && newcomer == null) {
                throw new HuckException.Rejected(Cluster.UNKNOWN_PEER);
            }
            steps.add(there == null ? add(step, newcomer) : change(step, there));
        }
        return new Change(change.basis().orElse(0), steps);
    }

    private static Change.Step add(MembershipChange.Step step, @Nullable Member newcomer) {
        if (newcomer == null) {
            throw new AssertionError("no identity received for " + step);
        }
        // A node that was started as a learner remains a learner.
        return new Change.Add(step.kind() == Kind.ADD_LEARNER ? newcomer.as(Part.LEARNER) : newcomer);
    }

    private static Change.Step change(MembershipChange.Step step, Member there) {
        return switch (step.kind()) {
            case ADD_VOTER, PROMOTE -> new Change.Promote(there.storeId());
            case ADD_LEARNER -> new Change.Update(there.storeId(), there.address(), there.versions());
            case REMOVE -> new Change.Remove(there.storeId());
            case DEMOTE -> new Change.Demote(there.storeId());
            case MOVE -> new Change.Update(there.storeId(), step.address(), there.versions());
        };
    }

    void end(@Nullable HuckException problem) {
        if (problem == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(problem);
        }
    }
}

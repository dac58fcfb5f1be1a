package dev.huck.raft.core.replica.membership;

import dev.huck.common.HostPort;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.raft.api.admin.MembershipChange.Kind;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.engine.ClusterAdmin;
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
public final class MembershipChangeRequest {
    final MembershipChange change;
    final CompletableFuture<Void> future;
    private final TreeMap<String, Member> newcomers = new TreeMap<>();
    private final Set<String> awaitedAddresses = new TreeSet<>();
    /**
     * The store ids of the named members, fixed at the time of the request, because other nodes may take their ids or
     * addresses while the request waits.
     */
    private final Map<String, Long> namedStoreIds = new HashMap<>();

    MembershipChangeRequest(MembershipChange change, Configuration configuration, CompletableFuture<Void> future) {
        this.change = change;
        this.future = future;
        for (MembershipChange.Step step : change.steps()) {
            Member existing = find(configuration, step.member());
            if (existing != null) {
                namedStoreIds.put(step.member(), existing.storeId());
            } else if (isAddition(step)) {
                awaitedAddresses.add(step.member());
            }
        }
    }

    /**
     * @return the error if the change is invalid in every configuration; otherwise null
     */
    @Nullable
    HuckException validate() {
        for (MembershipChange.Step step : change.steps()) {
            String address = step.kind() == Kind.MOVE ? step.address() : step.member();
            if ((step.kind() == Kind.MOVE || awaitedAddresses.contains(address))
                    && HostPort.parse(address).filter(HostPort::isComplete).isEmpty()) {
                return new HuckException.Rejected("ERR invalid address '" + address + "': expected host:port");
            }
        }
        return validateStepsAfterAdditions();
    }

    /** Every step that names a new node only adds it, so a later step that asks for more would silently have no effect. */
    private @Nullable HuckException validateStepsAfterAdditions() {
        Map<String, Kind> additions = new HashMap<>();
        for (MembershipChange.Step step : change.steps()) {
            Kind addition = additions.get(step.member());
            if (addition == null) {
                if (isAddition(step) && awaitedAddresses.contains(step.member())) {
                    additions.put(step.member(), step.kind());
                }
            } else if (step.kind() != addition
                    && step.kind() != (addition == Kind.ADD_VOTER ? Kind.PROMOTE : Kind.DEMOTE)) {
                return new HuckException.Rejected("ERR " + step.member()
                        + " is not a member yet: add it first, and change it with a second request");
            }
        }
        return null;
    }

    private static boolean isAddition(MembershipChange.Step step) {
        return step.kind() == Kind.ADD_VOTER || step.kind() == Kind.ADD_LEARNER;
    }

    /** @return addresses of the nodes that have not sent their identity yet */
    Set<String> awaitedAddresses() {
        return awaitedAddresses;
    }

    boolean wantsLearner(String address) {
        return change.steps().stream()
                .anyMatch(
                        step -> step.kind() == Kind.ADD_LEARNER && step.member().equals(address));
    }

    /** Records the identity that an invited node has sent. */
    void onIdentityReceived(Member newcomer) {
        if (awaitedAddresses.remove(newcomer.address())) {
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
     * @return the change, with members named by store id
     * @throws HuckException.Rejected if a member is unknown
     */
    ConfigurationChange resolve(Configuration configuration) {
        List<ConfigurationChange.Step> steps = new ArrayList<>();
        for (MembershipChange.Step step : change.steps()) {
            Member newcomer = newcomers.get(step.member());
            long store = newcomer == null ? namedStoreIds.getOrDefault(step.member(), 0L) : newcomer.storeId();
            Member existing = configuration.member(store);
            if (existing == null && newcomer == null) {
                throw new HuckException.Rejected(ClusterAdmin.UNKNOWN_PEER);
            }
            steps.add(existing == null ? add(step, newcomer) : change(step, existing));
        }
        return new ConfigurationChange(change.basis().orElse(0), steps);
    }

    private static ConfigurationChange.Step add(MembershipChange.Step step, @Nullable Member newcomer) {
        if (newcomer == null) {
            throw new AssertionError("no identity received for " + step);
        }
        // A node that was started as a learner remains a learner.
        return new ConfigurationChange.Add(
                step.kind() == Kind.ADD_LEARNER ? newcomer.withVotingStatus(VotingStatus.LEARNER) : newcomer);
    }

    private static ConfigurationChange.Step change(MembershipChange.Step step, Member existing) {
        return switch (step.kind()) {
            case ADD_VOTER, PROMOTE -> new ConfigurationChange.Promote(existing.storeId());
            case ADD_LEARNER ->
                new ConfigurationChange.Update(existing.storeId(), existing.address(), existing.versions());
            case REMOVE -> new ConfigurationChange.Remove(existing.storeId());
            case DEMOTE -> new ConfigurationChange.Demote(existing.storeId());
            case MOVE -> new ConfigurationChange.Update(existing.storeId(), step.address(), existing.versions());
        };
    }

    void complete(@Nullable HuckException problem) {
        if (problem == null) {
            future.complete(null);
        } else {
            future.completeExceptionally(problem);
        }
    }
}

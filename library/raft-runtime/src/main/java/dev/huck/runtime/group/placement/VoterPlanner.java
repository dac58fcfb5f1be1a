package dev.huck.runtime.group.placement;

import dev.huck.runtime.group.directory.GroupDirectory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the voters of the default group: five, or three if only three survive the loss of a zone. The current voters go first
 * among equals, so every change improves the choice, and the changes end. Pure.
 */
final class VoterPlanner {
    private static final int MIN_VOTERS = 3;

    /** How a member has responded to the leader. */
    enum Contact {
        /** The member has responded for some election timeouts. */
        STEADY,
        /** The member has just returned or just fallen silent. */
        UNSTEADY,
        /** The member has been silent for long. */
        FAILED
    }

    record Member(String id, boolean isVoter, Contact contact) {}

    enum Action {
        PROMOTE,
        DEMOTE,
        /** The leader hands over to the member, who then demotes the former leader. */
        TRANSFER
    }

    record Step(Action action, String member) {}

    private final GroupDirectory directory;
    private final List<Member> members;
    private final String leader;
    private final boolean canDemote;

    /** @param canDemote whether the engine can make a voter a learner */
    VoterPlanner(GroupDirectory directory, List<Member> members, String leader, boolean canDemote) {
        this.directory = directory;
        this.members = members;
        this.leader = leader;
        this.canDemote = canDemote;
    }

    /** Returns the next step; null if none is needed or safe now. Promotions come first. */
    @Nullable
    Step next() {
        List<Member> wanted = canDemote ? chooseVoters() : chooseAdditionalVoters();
        for (Member member : wanted) {
            if (!member.isVoter()) {
                return new Step(Action.PROMOTE, member.id());
            }
        }
        Member surplus = members.stream()
                .filter(member -> member.isVoter() && !wanted.contains(member))
                .max(Comparator.comparing(Member::contact).thenComparing(member -> !isLeader(member)))
                .orElse(null);
        if (surplus == null
                || (surplus.contact() != Contact.FAILED
                        && wanted.stream().anyMatch(member -> member.contact() == Contact.UNSTEADY))) {
            return null;
        }
        return isLeader(surplus)
                ? new Step(Action.TRANSFER, wanted.get(0).id())
                : new Step(Action.DEMOTE, surplus.id());
    }

    private List<Member> chooseVoters() {
        List<Member> ranked = rankAfter(List.of());
        // A failed voter that no node can replace would only raise the quorum.
        long alive = ranked.stream()
                .filter(member -> member.contact() != Contact.FAILED)
                .count();
        List<Member> most = first(ranked, (int) Math.max(MIN_VOTERS, Math.min(GroupDirectory.MAX_VOTERS, alive)));
        List<Member> fewest = first(ranked, MIN_VOTERS);
        return !survivesZoneLoss(most) && survivesZoneLoss(fewest) ? fewest : most;
    }

    /** All voters stay, so it may take more than five to outweigh a zone. */
    private List<Member> chooseAdditionalVoters() {
        List<Member> voters = members.stream().filter(Member::isVoter).toList();
        List<Member> ranked = rankAfter(voters);
        List<Member> usual = first(ranked, Math.max(voters.size(), GroupDirectory.MAX_VOTERS));
        if (survivesZoneLoss(usual)) {
            return usual;
        }
        for (int count = voters.size(); count <= ranked.size(); count++) {
            if (survivesZoneLoss(first(ranked, count))) {
                return first(ranked, count);
            }
        }
        return usual;
    }

    /** Returns the members that may vote, the best first: each is in the zone that has the fewest before it. */
    private List<Member> rankAfter(List<Member> start) {
        List<Member> ranked = new ArrayList<>(start);
        List<String> ids = new ArrayList<>(start.stream().map(Member::id).toList());
        List<Member> left = new ArrayList<>(members);
        left.removeIf(member -> start.contains(member) || !(member.isVoter() || mayBePromoted(member)));
        Comparator<Member> best = Comparator.<Member, Boolean>comparing(member -> member.contact() == Contact.FAILED)
                .thenComparing(this::isDrained)
                .thenComparingInt(member -> directory.countInZoneOf(member.id(), ids))
                .thenComparingInt(member -> -directory.leaderPriority(member.id()))
                .thenComparing(member -> !member.isVoter())
                .thenComparing(Member::contact)
                .thenComparing(member -> !isLeader(member));
        while (!left.isEmpty()) {
            Member next = Collections.min(left, best);
            left.remove(next);
            ranked.add(next);
            ids.add(next.id());
        }
        return ranked;
    }

    private boolean mayBePromoted(Member member) {
        return member.contact() == Contact.STEADY && directory.isVoterCandidate(member.id()) && !isDrained(member);
    }

    private boolean survivesZoneLoss(List<Member> voters) {
        List<String> alive = voters.stream()
                .filter(member -> member.contact() != Contact.FAILED)
                .map(Member::id)
                .toList();
        return alive.stream().allMatch(id -> 2 * (alive.size() - directory.countInZoneOf(id, alive)) > voters.size());
    }

    private boolean isDrained(Member member) {
        return directory.drained().contains(member.id());
    }

    private boolean isLeader(Member member) {
        return member.id().equals(leader);
    }

    private static List<Member> first(List<Member> ranked, int count) {
        return ranked.subList(0, Math.min(count, ranked.size()));
    }
}

package dev.huck.runtime.comparison;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.coverage.CoverageMark;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Decides which member is wrong when states differ. */
final class Outlier {
    private Outlier() {}

    /**
     * Returns the store id of a member whose state differs from the state shared by more than half of the voters; otherwise 0. The
     * majority must have at least two members, because a single node proves nothing even if it is the only voter.
     *
     * @param groups the store ids of the members, grouped by their state
     * @param self is returned if it is among several such members
     * @param agree whether two members of different groups agree all the same
     */
    static long among(
            Collection<? extends Set<Long>> groups,
            Configuration configuration,
            long self,
            BiPredicate<Long, Long> agree) {
        long voters = configuration.members().stream()
                .filter(member -> configuration.isVoter(member.storeId()))
                .count();
        for (Set<Long> group : groups) {
            if (group.size() > 1
                    && 2 * group.stream().filter(configuration::isVoter).count() > voters) {
                TreeSet<Long> minority = new TreeSet<>();
                groups.stream().filter(other -> !other.equals(group)).forEach(minority::addAll);
                minority.removeIf(member -> group.stream().anyMatch(other -> agree.test(member, other)));
                return minority.isEmpty() ? 0 : minority.contains(self) ? self : minority.first();
            }
        }
        CoverageMark.DIVERGENCE_WITHOUT_MAJORITY.reach();
        return 0;
    }
}

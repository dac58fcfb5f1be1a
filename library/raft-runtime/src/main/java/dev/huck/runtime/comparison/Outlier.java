package dev.huck.runtime.comparison;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.coverage.CoverageMark;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/** Decides which member is wrong when states differ. */
final class Outlier {
    private Outlier() {}

    /**
     * Returns the store id of the only member whose state differs from the state shared by more than half of the
     * voters; otherwise 0. The majority must have at least two members, because a single node proves nothing even if it
     * is the only voter.
     *
     * @param groups the store ids of the members, grouped by their state
     */
    static long among(Collection<? extends Set<Long>> groups, Configuration configuration) {
        long voters = configuration.members().stream()
                .filter(member -> configuration.isVoter(member.storeId()))
                .count();
        for (Set<Long> group : groups) {
            if (group.size() > 1
                    && 2 * group.stream().filter(configuration::isVoter).count() > voters) {
                TreeSet<Long> minority = new TreeSet<>();
                groups.stream().filter(other -> !other.equals(group)).forEach(minority::addAll);
                return minority.size() == 1 ? minority.first() : 0;
            }
        }
        CoverageMark.DIVERGENCE_WITHOUT_MAJORITY.reach();
        return 0;
    }
}

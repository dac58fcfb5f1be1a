package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.List;

/** A node's state as a test states it. The log consists of entries of the given terms, which follow the base. */
record FakeConsensusView(
        long storeId,
        Role role,
        long term,
        long vote,
        long commitIndex,
        LogPosition base,
        Configuration configuration,
        long[] terms)
        implements ConsensusView {
    static final Configuration ONE_TO_THREE = configurationAt(1, VotingStatus.VOTER);

    /** Creates the view of store 1. */
    FakeConsensusView(
            Role role,
            long term,
            long vote,
            long commitIndex,
            LogPosition base,
            Configuration configuration,
            long... terms) {
        this(1, role, term, vote, commitIndex, base, configuration, terms);
    }

    /** Returns the view of store 1, which is one of three voters and has voted for itself. */
    static FakeConsensusView core(Role role, long term, long commit, long... terms) {
        return new FakeConsensusView(role, term, 1, commit, LogPosition.START, ONE_TO_THREE, terms);
    }

    /** Returns a configuration of store 1 with the given status, and of the voters 2 and 3. */
    static Configuration configurationAt(long index, VotingStatus first) {
        return new Configuration(
                index,
                List.of(member(1, first), member(2, VotingStatus.VOTER), member(3, VotingStatus.VOTER)),
                Configuration.Settings.DEFAULT);
    }

    static Member member(long store, VotingStatus voting) {
        return new Member(store, "n" + store, "h:" + store, voting, SupportedVersions.CURRENT);
    }

    @Override
    public LogPosition last() {
        return terms.length == 0 ? base : new LogPosition(base.index() + terms.length, terms[terms.length - 1]);
    }

    @Override
    public long termAt(long index) {
        if (index == base.index()) {
            return base.term();
        }
        return index < base.index() || index > last().index() ? 0 : terms[(int) (index - base.index() - 1)];
    }
}

package dev.huck.raft.testkit.check;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.runtime.cluster.Configuration;

/** A view of an empty consensus core; tests override the methods that they need. */
interface StubConsensusView extends ConsensusView {
    @Override
    default long vote() {
        return 0;
    }

    @Override
    default long commitIndex() {
        return 0;
    }

    @Override
    default LogPosition last() {
        return LogPosition.START;
    }

    @Override
    default LogPosition base() {
        return LogPosition.START;
    }

    @Override
    default Configuration configuration() {
        return Configuration.EMPTY;
    }

    @Override
    default long termAt(long index) {
        return 0;
    }
}

package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;

/** Exposes the consensus core's state to the invariant checks. */
public record RaftInvariantView(Raft raft) implements ConsensusView {
    @Override
    public long storeId() {
        return raft.storeId();
    }

    @Override
    public Role role() {
        return raft.role();
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public long vote() {
        return raft.vote();
    }

    @Override
    public long commitIndex() {
        return raft.commitIndex();
    }

    @Override
    public LogPosition last() {
        return raft.last();
    }

    @Override
    public long now() {
        return raft.now();
    }

    @Override
    public long lastStamp() {
        return raft.lastStamp();
    }

    @Override
    public LogPosition position() {
        return raft.position();
    }

    @Override
    public LogPosition base() {
        return raft.base();
    }

    @Override
    public boolean isRecovering() {
        return raft.loss() != DataLossCause.NONE || raft.isRepairing();
    }

    @Override
    public boolean hasLease(long now) {
        return raft.role() == Role.LEADER && now - raft.leaseUntil() < 0;
    }

    @Override
    public Configuration configuration() {
        return raft.configuration();
    }

    @Override
    public long termAt(long index) {
        return raft.termAt(index);
    }
}

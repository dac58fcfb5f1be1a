package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.runtime.cluster.Configuration;

/**
 * A consensus core's state after an event. It is read once for all checks, because every event is checked and the core
 * computes most of these values on each call.
 */
final class CachedConsensusView implements ConsensusView {
    private final ConsensusView core;
    private Role role = Role.FOLLOWER;
    private long term = -1;
    private long commitIndex;
    private LogPosition last = LogPosition.START;
    private LogPosition base = LogPosition.START;
    private Configuration configuration = Configuration.EMPTY;
    private long now;

    CachedConsensusView(ConsensusView core) {
        this.core = core;
    }

    /** Rereads the core's state. Returns whether anything but the time has changed. */
    // a core replaces its configuration object when it changes
    @SuppressWarnings("ReferenceEquality")
    boolean refresh() {
        now = core.now();
        Role newRole = core.role();
        long newTerm = core.term();
        long newCommit = core.commitIndex();
        LogPosition newLast = core.last();
        LogPosition newBase = core.base();
        Configuration newConfiguration = core.configuration();
        if (newRole == role
                && newTerm == term
                && newCommit == commitIndex
                && newLast.index() == last.index()
                && newLast.term() == last.term()
                && newBase.index() == base.index()
                && newConfiguration == configuration) {
            return false;
        }
        role = newRole;
        term = newTerm;
        commitIndex = newCommit;
        last = newLast;
        base = newBase;
        configuration = newConfiguration;
        return true;
    }

    @Override
    public long storeId() {
        return core.storeId();
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long vote() {
        return core.vote();
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public LogPosition last() {
        return last;
    }

    @Override
    public long now() {
        return now;
    }

    @Override
    public long lastStamp() {
        return core.lastStamp();
    }

    @Override
    public LogPosition position() {
        return core.position();
    }

    @Override
    public LogPosition base() {
        return base;
    }

    @Override
    public boolean isRecovering() {
        return core.isRecovering();
    }

    @Override
    public boolean hasLease(long at) {
        return core.hasLease(at);
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public long termAt(long index) {
        return core.termAt(index);
    }
}

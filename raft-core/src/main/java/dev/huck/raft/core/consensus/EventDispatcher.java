package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.coverage.CoverageMark;

/** Passes each event to the component of the consensus core that handles it. */
final class EventDispatcher implements RaftEvent.Handler {
    private final Raft raft;
    private final MessageDispatcher receiver;

    EventDispatcher(Raft raft) {
        this.raft = raft;
        this.receiver = new MessageDispatcher(raft);
    }

    @Override
    public void on(RaftEvent.Tick tick) {
        raft.role.tick();
        raft.followerReads.tick();
    }

    @Override
    public void on(RaftEvent.MessageReceived received) {
        receiver.receive(received.message());
    }

    // ---- clients and operators

    @Override
    public void on(RaftEvent.Propose propose) {
        if (raft.role instanceof Leader leading) {
            leading.propose(propose);
        } else {
            raft.outbox.add(new RaftEffect.Rejected(propose.batch(), RejectionReason.NOT_LEADER));
        }
    }

    @Override
    public void on(RaftEvent.Read read) {
        if (raft.role instanceof Leader leading) {
            leading.reads.add(read.batch());
        } else if (read.anywhere()) {
            raft.followerReads.add(read.batch());
        } else {
            raft.outbox.add(new RaftEffect.Rejected(read.batch(), RejectionReason.NOT_LEADER));
        }
    }

    @Override
    public void on(RaftEvent.ChangeMembers change) {
        if (raft.role instanceof Leader leading) {
            leading.membership.change(change);
        } else {
            raft.outbox.add(new RaftEffect.MembershipChangeEnded(change.request(), RejectionReason.NOT_LEADER, true));
        }
    }

    @Override
    public void on(RaftEvent.TransferLeadership transfer) {
        if (raft.role instanceof Leader leading) {
            leading.transfer(transfer.to());
        }
    }

    @Override
    public void on(RaftEvent.LastResortLeaders leaders) {
        raft.lastResortLeaders = leaders.members();
    }

    @Override
    public void on(RaftEvent.ProcessPaused paused) {
        if (raft.role instanceof Leader leading) {
            leading.suspendLease();
            leading.paused();
        } else if (raft.role instanceof Follower follower) {
            follower.paused();
        }
    }

    // ---- the log

    @Override
    public void on(RaftEvent.DiskStalled stalled) {
        if (raft.role instanceof Leader leading) {
            leading.diskStalled();
        }
    }

    @Override
    public void on(RaftEvent.Persisted persisted) {
        raft.outbox.persisted(persisted.sequence());
        raft.log.persisted(persisted.sequence());
        if (raft.role instanceof Leader leading) {
            leading.advanceCommit();
        } else if (raft.role instanceof Candidate candidate) {
            candidate.checkQuorum();
        } else if (raft.role instanceof Follower follower) {
            follower.persisted();
        }
    }

    @Override
    public void on(RaftEvent.Synced synced) {
        raft.log.synced(synced.sequence());
    }

    @Override
    public void on(RaftEvent.EntriesRead read) {
        if (!raft.repair.read(read) && !raft.applyScheduler.read(read) && raft.role instanceof Leader leading) {
            leading.replication.read(read);
        }
    }

    @Override
    public void on(RaftEvent.SalvagedTailRead read) {
        raft.repair.read(read);
    }

    @Override
    public void on(RaftEvent.LogRepaired repaired) {
        raft.repair.ended();
    }

    @Override
    public void on(RaftEvent.Recovered recovered) {
        raft.recovery.ended();
    }

    // ---- the state machine

    @Override
    public void on(RaftEvent.Applied applied) {
        raft.applyScheduler.applied(applied.index());
    }

    @Override
    public void on(RaftEvent.StateMachineSuspect distrusted) {
        raft.applyScheduler.markSuspect();
        if (raft.role instanceof Leader leading) {
            CoverageMark.SUSPECT_LEADER_TRANSFERS.reach();
            leading.transfer(0);
        }
    }

    @Override
    public void on(RaftEvent.StateMachineRebuilt restarted) {
        raft.applyScheduler.rebuilt(restarted.index(), restarted.restoreIndex());
    }

    // ---- snapshots

    @Override
    public void on(RaftEvent.SnapshotSaved saved) {
        raft.applyScheduler.snapshotSaved(saved.position());
    }

    @Override
    public void on(RaftEvent.SnapshotAbandoned abandoned) {
        raft.applyScheduler.snapshotAbandoned();
    }

    @Override
    public void on(RaftEvent.SnapshotIntervalChanged changed) {
        raft.applyScheduler.setSnapshotInterval(changed.bytes());
    }

    @Override
    public void on(RaftEvent.CompactionRequested request) {
        raft.applyScheduler.compactTail(request.keepsFallback());
    }

    @Override
    public void on(RaftEvent.SnapshotChunkRead chunk) {
        if (raft.role instanceof Leader leading) {
            leading.replication.snapshots.chunkRead(chunk);
        } else if (raft.role instanceof Follower follower) {
            follower.chunkRead(chunk);
        }
    }

    @Override
    public void on(RaftEvent.SnapshotChunkStored stored) {
        LogPosition position = stored.position();
        Configuration configuration = stored.configuration();
        if (configuration != null) {
            raft.installed(position, configuration, stored.stamp());
        }
        if (raft.role instanceof Follower follower) {
            follower.chunkStored(position, stored.next(), configuration != null);
        }
    }
}

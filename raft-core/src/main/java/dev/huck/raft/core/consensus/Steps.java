package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Rejection;

/** Passes each event to the component of the consensus core that handles it. */
final class Steps implements Event.Handler {
    private final Raft raft;
    private final Receiver receiver;

    Steps(Raft raft) {
        this.raft = raft;
        this.receiver = new Receiver(raft);
    }

    @Override
    public void on(Event.Tick tick) {
        raft.role.tick();
        raft.remoteReads.tick();
    }

    @Override
    public void on(Event.Received received) {
        receiver.receive(received.message());
    }

    // ---- clients and operators

    @Override
    public void on(Event.Propose propose) {
        if (raft.role instanceof Leader leading) {
            leading.propose(propose);
        } else {
            raft.outbox.add(new Effect.Rejected(propose.batch(), Rejection.NOT_LEADER));
        }
    }

    @Override
    public void on(Event.Read read) {
        if (raft.role instanceof Leader leading) {
            leading.reads.add(read.batch());
        } else if (read.anywhere()) {
            raft.remoteReads.add(read.batch());
        } else {
            raft.outbox.add(new Effect.Rejected(read.batch(), Rejection.NOT_LEADER));
        }
    }

    @Override
    public void on(Event.ChangeMembers change) {
        if (raft.role instanceof Leader leading) {
            leading.membership.change(change);
        } else {
            raft.outbox.add(new Effect.Changed(change.request(), Rejection.NOT_LEADER, true));
        }
    }

    @Override
    public void on(Event.Transfer transfer) {
        if (raft.role instanceof Leader leading) {
            leading.transfer(transfer.to());
        }
    }

    @Override
    public void on(Event.Paused paused) {
        if (raft.role instanceof Leader leading) {
            leading.distrustLease();
            leading.paused();
        } else if (raft.role instanceof Follower follower) {
            follower.paused();
        }
    }

    // ---- the log

    @Override
    public void on(Event.DiskStalled stalled) {
        if (raft.role instanceof Leader leading) {
            leading.diskStalled();
        }
    }

    @Override
    public void on(Event.Persisted persisted) {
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
    public void on(Event.Synced synced) {
        raft.log.synced(synced.sequence());
    }

    @Override
    public void on(Event.EntriesRead read) {
        if (!raft.repair.read(read) && !raft.applying.read(read) && raft.role instanceof Leader leading) {
            leading.replication.read(read);
        }
    }

    @Override
    public void on(Event.RemnantRead read) {
        raft.repair.read(read);
    }

    @Override
    public void on(Event.LogRepaired repaired) {
        raft.repair.ended();
    }

    @Override
    public void on(Event.Recovered recovered) {
        raft.recovering.ended();
    }

    // ---- the state machine

    @Override
    public void on(Event.Applied applied) {
        raft.applying.applied(applied.index());
    }

    @Override
    public void on(Event.MachineDistrusted distrusted) {
        raft.applying.distrust();
        if (raft.role instanceof Leader leading) {
            leading.transfer(0);
        }
    }

    @Override
    public void on(Event.MachineRestarted restarted) {
        raft.applying.rebuilt(restarted.index(), restarted.told());
    }

    // ---- snapshots

    @Override
    public void on(Event.SnapshotSaved saved) {
        raft.applying.snapshotSaved(saved.position());
    }

    @Override
    public void on(Event.SnapshotAbandoned abandoned) {
        raft.applying.snapshotAbandoned();
    }

    @Override
    public void on(Event.ChunkRead chunk) {
        if (raft.role instanceof Leader leading) {
            leading.replication.chunkRead(chunk);
        } else if (raft.role instanceof Follower follower) {
            follower.chunkRead(chunk);
        }
    }

    @Override
    public void on(Event.ChunkStored stored) {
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

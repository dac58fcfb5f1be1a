package dev.huck.raft.core.watch;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.NodeEvent.ConfigurationChanged;
import dev.huck.raft.api.NodeEvent.SnapshotInstalled;
import dev.huck.raft.api.NodeEvent.SnapshotSent;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.PastEvent;
import dev.huck.raft.api.Role;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Rejection;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.contract.Divergence;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.message.Message;
import dev.huck.raft.core.peers.Peers;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives metrics and node events from the events and effects that pass through the event loop, without changing them.
 * Used only on the event-loop thread, unless stated otherwise.
 */
public final class Observer {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private final Environment environment;
    private final Metrics metrics;
    private final Peers peers;
    private final long self;
    private final Events events;
    private final Watchdog watchdog;
    private final DivergenceReport divergence;
    private final CommitTimes commits;
    private final RoundTrips roundTrips;
    private long lastLeader;
    /**
     * The commit index at the last iteration; negative before the first iteration, so that entries committed before the
     * start are not counted.
     */
    private long committed = -1;

    /** When this node last heard from its current leader; null for never. */
    private volatile @Nullable Long contactAt;

    public Observer(Environment environment, Options options, long self, Peers peers, Metrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
        this.peers = peers;
        this.self = self;
        this.events = new Events(
                environment::stage, environment::wallNanos, options.listener().orElse(null), metrics);
        this.watchdog = new Watchdog(events);
        this.divergence = new DivergenceReport(self, peers);
        this.commits = new CommitTimes(metrics.commits());
        this.roundTrips = new RoundTrips(environment, metrics);
    }

    /** Returns the most recent node events, oldest first. Thread-safe. */
    public List<PastEvent> past() {
        return events.past();
    }

    /** Returns the reporter of state machine divergence. Thread-safe. */
    public DivergenceReport divergence() {
        return divergence;
    }

    public void started(Loss loss, List<NodeEvent> found) {
        found.forEach(events::tell);
        if (loss != Loss.NONE) {
            events.tell(new NodeEvent.RecoveryBegan(Reports.name(loss)));
        }
    }

    /**
     * Called after the consensus core has processed an event.
     *
     * @param leader the store id of the leader that the core knows after the event; 0 for none
     */
    public void took(Event event, long leader) {
        if (event instanceof Event.Received received) {
            long from = received.message().from();
            long now = environment.nanoTime();
            watchdog.heard(from, now);
            if (from == leader) {
                contactAt = now;
            }
            if (received.message() instanceof Message.AppendReply reply) {
                roundTrips.received(reply, now);
            }
        } else if (event instanceof Event.ChunkRead chunk) {
            chunkRead(chunk);
        } else if (event instanceof Event.LogRepaired) {
            LOG.info("the log of this node is complete again after it was damaged");
            events.tell(new NodeEvent.LogMended());
        } else if (event instanceof Event.Recovered) {
            events.tell(new NodeEvent.RecoveryEnded());
        }
    }

    /** Time since this node last heard from a leader, in nanoseconds; -1 for never. Thread-safe. */
    public long contactNanos() {
        Long at = contactAt;
        return at == null ? -1 : environment.nanoTime() - at;
    }

    private void chunkRead(Event.ChunkRead chunk) {
        metrics.add("snapshot_bytes_sent", chunk.bytes().length);
        if (chunk.total() > 0 && chunk.offset() + chunk.bytes().length == chunk.total()) {
            metrics.add("snapshots_sent", 1);
            String peer = address(chunk.peer());
            events.tell(
                    new SnapshotSent(peer == null ? "?" : peer, chunk.position().index()));
        }
    }

    private @Nullable String address(long store) {
        return store == 0 ? null : peers.addressOf(store);
    }

    /** Called before an effect of the consensus core is executed. */
    public void carriesOut(Effect effect, View view, long applied) {
        if (effect instanceof Effect.Send send) {
            if (send.message() instanceof Message.Append append
                    && append.entries().isEmpty()) {
                roundTrips.sent(append);
            }
        } else if (effect instanceof Effect.Proposed) {
            metrics.add("entries_proposed", 1);
        } else if (effect instanceof Effect.Rejected rejected) {
            metrics.add(rejected(rejected.reason()), 1);
        } else if (effect instanceof Effect.RoleChanged changed) {
            roleChanged(changed);
        } else if (effect instanceof Effect.ConfigurationChanged changed) {
            events.tell(new ConfigurationChanged(
                    changed.configuration().index(), Reports.members(changed.configuration(), view, self, applied)));
        } else if (effect instanceof Effect.StoreChunk store) {
            metrics.add("snapshot_bytes_received", store.bytes().length);
        } else if (effect instanceof Effect.RestoreMachine restore) {
            metrics.add("snapshots_installed", 1);
            events.tell(new SnapshotInstalled(restore.position().index()));
        }
    }

    private static String rejected(Rejection reason) {
        return "rejected_" + reason.name().toLowerCase(Locale.ROOT);
    }

    private void roleChanged(Effect.RoleChanged changed) {
        roundTrips.reset();
        if (changed.leader() != lastLeader) {
            metrics.add("leader_changes", changed.leader() == 0 ? 0 : 1);
            lastLeader = changed.leader();
        }
        events.tell(new NodeEvent.RoleChanged(
                changed.role(), changed.term(), Optional.ofNullable(address(changed.leader()))));
        if (changed.role() == Role.CANDIDATE) {
            metrics.add("elections", 1);
        } else if (changed.role() == Role.LEADER) {
            metrics.add("elections_won", 1);
        }
    }

    /** Called at the end of each event-loop iteration. */
    public void turned(Raft raft) {
        boolean leads = raft.role() == Role.LEADER;
        long now = environment.nanoTime();
        watchdog.look(raft, leads, now);
        commits.turned(leads, raft.last().index(), raft.commitIndex(), now);
        if (raft.commitIndex() != committed) {
            metrics.add("entries_committed", committed < 0 ? 0 : raft.commitIndex() - committed);
            committed = raft.commitIndex();
        }
    }

    /** Logs, counts and publishes a divergence between the members' state machines. */
    public void diverged(Divergence finding, Raft raft) {
        divergence.found(finding, raft.configuration());
        metrics.add("divergences", 1);
        events.tell(divergence.event(finding));
    }

    /** Counts and publishes a failure of the state machine at a log index. Thread-safe. */
    public void machineFailed(long index) {
        metrics.add("machine_failures", 1);
        events.tell(new NodeEvent.MachineFailed(index));
    }

    /** Publishes that the state machine was rebuilt. Thread-safe. */
    public void machineRebuilt(long index) {
        events.tell(new NodeEvent.MachineRebuilt(index));
    }

    /** Publishes a node event that was detected outside the event loop. Thread-safe. */
    public void tell(NodeEvent event) {
        events.tell(event);
    }

    /** Counts and publishes a completed snapshot. Thread-safe. */
    public void snapshotTaken(long index) {
        metrics.add("snapshots_taken", 1);
        events.tell(new NodeEvent.SnapshotTaken(index));
    }

    /**
     * Publishes that the node has stopped; no event may be published afterwards. Thread-safe.
     *
     * @param cause the error that stopped the node; null after a normal close
     */
    public void ended(@Nullable HuckException cause) {
        events.end(cause);
    }
}

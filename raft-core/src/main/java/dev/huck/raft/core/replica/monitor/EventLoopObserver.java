package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.NodeEvent.ConfigurationChanged;
import dev.huck.raft.api.admin.NodeEvent.SnapshotInstalled;
import dev.huck.raft.api.admin.NodeEvent.SnapshotSent;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Derives metrics and node events from the events and effects that pass through the event loop, without changing them.
 * Used only on the event-loop thread, unless stated otherwise.
 */
public final class EventLoopObserver {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final NodeEnvironment environment;
    private final NodeMetrics metrics;
    private final PeerMessenger peers;
    private final long self;
    private final NodeEventPublisher events;
    private final StallWatchdog watchdog;
    private final DivergenceReporter divergence;
    private final CommitLatencyTracker commits;
    private final HeartbeatRoundTripTracker roundTrips;
    private final CatchUpTracker catchUp = new CatchUpTracker();
    private long lastLeader;
    /**
     * The commit index at the last iteration; negative before the first iteration, so that entries committed before the
     * start are not counted.
     */
    private long committed = -1;

    /** When this node last heard from its current leader; null for never. */
    private volatile @Nullable Long contactAt;

    public EventLoopObserver(
            NodeEnvironment environment, Options options, long self, PeerMessenger peers, NodeMetrics metrics) {
        this.environment = environment;
        this.metrics = metrics;
        this.peers = peers;
        this.self = self;
        this.events = new NodeEventPublisher(
                environment::newThread,
                environment::wallNanos,
                options.listener().orElse(null),
                metrics);
        this.watchdog = new StallWatchdog(events);
        this.divergence = new DivergenceReporter(self, peers);
        this.commits = new CommitLatencyTracker(metrics.commits());
        this.roundTrips = new HeartbeatRoundTripTracker(environment, metrics);
    }

    /** Returns the most recent node events, oldest first. Thread-safe. */
    public List<PastEvent> pastEvents() {
        return events.past();
    }

    /** Returns the reporter of state machine divergence. Thread-safe. */
    public DivergenceReporter divergence() {
        return divergence;
    }

    /** Returns the tracker of the leader's commit index. */
    public CatchUpTracker catchUp() {
        return catchUp;
    }

    public void started(DataLossCause loss, List<NodeEvent> found) {
        found.forEach(events::publish);
        if (loss != DataLossCause.NONE) {
            events.publish(new NodeEvent.RecoveryBegan(NodeStatusReports.name(loss)));
        }
    }

    /**
     * Called after the consensus core has processed an event.
     *
     * @param leader the store id of the leader that the core knows after the event; 0 for none
     */
    public void onEventProcessed(RaftEvent event, long leader) {
        if (event instanceof RaftEvent.MessageReceived received) {
            long from = received.message().from();
            long now = environment.nanoTime();
            watchdog.onMessage(from, now);
            if (from == leader) {
                contactAt = now;
                if (received.message() instanceof RaftMessage.Append append) {
                    catchUp.onAppendFromLeader(append.term(), append.commit());
                }
            }
            if (received.message() instanceof RaftMessage.AppendReply reply) {
                roundTrips.received(reply, now);
            }
        } else if (event instanceof RaftEvent.SnapshotChunkRead chunk) {
            chunkRead(chunk);
        } else if (event instanceof RaftEvent.LogRepaired) {
            LOG.info("the log of this node is complete again after it was damaged");
            events.publish(new NodeEvent.LogMended());
        } else if (event instanceof RaftEvent.Recovered) {
            events.publish(new NodeEvent.RecoveryEnded());
        }
    }

    /** Time since this node last heard from a leader, in nanoseconds; -1 for never. Thread-safe. */
    public long contactNanos() {
        Long at = contactAt;
        return at == null ? -1 : environment.nanoTime() - at;
    }

    private void chunkRead(RaftEvent.SnapshotChunkRead chunk) {
        metrics.add("snapshot_bytes_sent", chunk.bytes().length);
        if (chunk.total() > 0 && chunk.offset() + chunk.bytes().length == chunk.total()) {
            metrics.add("snapshots_sent", 1);
            String peer = address(chunk.peer());
            events.publish(
                    new SnapshotSent(peer == null ? "?" : peer, chunk.position().index()));
        }
    }

    private @Nullable String address(long store) {
        return store == 0 ? null : peers.addressOf(store);
    }

    /** Called before an effect of the consensus core is executed. */
    public void beforeEffect(RaftEffect effect, RaftStatusView view, long applied) {
        if (effect instanceof RaftEffect.Send send) {
            if (send.message() instanceof RaftMessage.Append append
                    && append.entries().isEmpty()) {
                roundTrips.sent(append);
            }
        } else if (effect instanceof RaftEffect.Proposed) {
            metrics.add("entries_proposed", 1);
        } else if (effect instanceof RaftEffect.Rejected rejected) {
            metrics.add(rejected(rejected.reason()), 1);
        } else if (effect instanceof RaftEffect.RoleChanged changed) {
            roleChanged(changed);
        } else if (effect instanceof RaftEffect.ConfigurationChanged changed) {
            events.publish(new ConfigurationChanged(
                    changed.configuration().index(),
                    NodeStatusReports.members(changed.configuration(), view, self, applied)));
        } else if (effect instanceof RaftEffect.StoreSnapshotChunk store) {
            metrics.add("snapshot_bytes_received", store.bytes().length);
        } else if (effect instanceof RaftEffect.RestoreStateMachine restore) {
            metrics.add("snapshots_installed", 1);
            events.publish(new SnapshotInstalled(restore.position().index()));
        }
    }

    private static String rejected(RejectionReason reason) {
        return "rejected_" + reason.name().toLowerCase(Locale.ROOT);
    }

    private void roleChanged(RaftEffect.RoleChanged changed) {
        roundTrips.reset();
        if (changed.leader() != lastLeader) {
            metrics.add("leader_changes", changed.leader() == 0 ? 0 : 1);
            lastLeader = changed.leader();
        }
        events.publish(new NodeEvent.RoleChanged(
                changed.role(), changed.term(), Optional.ofNullable(address(changed.leader()))));
        if (changed.role() == Role.CANDIDATE) {
            metrics.add("elections", 1);
        } else if (changed.role() == Role.LEADER) {
            metrics.add("elections_won", 1);
        }
    }

    /** Called at the end of each event-loop iteration. */
    public void onIterationEnd(Raft raft) {
        boolean leads = raft.role() == Role.LEADER;
        long now = environment.nanoTime();
        watchdog.check(raft, leads, now);
        commits.onIterationEnd(leads, raft.last().index(), raft.commitIndex(), now);
        if (raft.commitIndex() != committed) {
            metrics.add("entries_committed", committed < 0 ? 0 : raft.commitIndex() - committed);
            committed = raft.commitIndex();
        }
    }

    /** Logs, counts and publishes a divergence between the members' state machines. */
    public void diverged(StateDivergence finding, Raft raft) {
        divergence.log(finding, raft.configuration());
        metrics.add("divergences", 1);
        events.publish(divergence.toEvent(finding));
    }

    /** Counts and publishes a failure of the state machine at a log index. Thread-safe. */
    public void machineFailed(long index) {
        metrics.add("machine_failures", 1);
        events.publish(new NodeEvent.MachineFailed(index));
    }

    /** Publishes that the state machine was rebuilt. Thread-safe. */
    public void machineRebuilt(long index) {
        events.publish(new NodeEvent.MachineRebuilt(index));
    }

    /** Publishes a node event that was detected outside the event loop. Thread-safe. */
    public void publish(NodeEvent event) {
        events.publish(event);
    }

    /** Counts and publishes a completed snapshot. Thread-safe. */
    public void snapshotTaken(long index) {
        metrics.add("snapshots_taken", 1);
        events.publish(new NodeEvent.SnapshotTaken(index));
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

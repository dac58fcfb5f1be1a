package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.logging.EngineLogger;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Detects components that make no progress for longer than the maximum election timeout: the disk, the state machine
 * or, on a leader, a peer. Reports each stall once, and again when it ends; log lines for a peer are limited to one
 * stall a minute. Also warns once a minute while damaged entries are missing that no node has sent. Used only on the
 * event-loop thread.
 */
final class StallWatchdog {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The delay before the first warning about missing entries, which gives the other nodes time to start. */
    private static final long FIRST_WARNING_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeEventPublisher events;
    private final ComponentStall disk = new ComponentStall("disk");
    private final ComponentStall machine = new ComponentStall("machine");
    private final Map<Long, PeerLiveness> peers = new TreeMap<>();
    private boolean wasLeader;
    private boolean isMissingEntries;
    private long nextMissingWarningAt;
    private long checkedAt;
    private long resumedAt;

    /** The stall state of one component of this node: the disk or the state machine. */
    private final class ComponentStall {
        private final String part;
        private boolean stalled;
        private long longest;

        ComponentStall(String part) {
            this.part = part;
        }

        void check(long nanos, long runningNanos, long limit) {
            if (nanos > limit && (stalled || runningNanos > limit)) {
                longest = nanos;
                if (!stalled) {
                    stalled = true;
                    LOG.warn("the {} has made no progress for {} ms", part, TimeUnit.NANOSECONDS.toMillis(nanos));
                    events.publish(new NodeEvent.StallBegan(part));
                }
            } else if (stalled) {
                stalled = false;
                LOG.info("the {} works again after about {} ms", part, TimeUnit.NANOSECONDS.toMillis(longest));
                events.publish(new NodeEvent.StallEnded(part, longest));
            }
        }
    }

    /** The leader's record of when it last heard from a member. */
    private static final class PeerLiveness {
        long heardAt;
        boolean silent;
        boolean wasLogged;
        long nextLogAt;
    }

    StallWatchdog(NodeEventPublisher events) {
        this.events = events;
    }

    /** Records that a peer has sent a message. */
    void onMessage(long store, long now) {
        PeerLiveness peer = peers.get(store);
        if (peer != null) {
            peer.heardAt = now;
        }
    }

    /** Checks the disk, the state machine, the log and the peers; called at the end of each event-loop iteration. */
    void check(Raft raft, boolean leads, long now) {
        Configuration configuration = raft.configuration();
        long limit = configuration.settings().electionMaxNanos();
        if (now - checkedAt > limit) {
            resumedAt = now; // The whole process or this thread did not run, for which no component is to blame.
        }
        checkedAt = now;
        disk.check(raft.diskStalledNanos(), now - resumedAt, limit);
        machine.check(raft.machineStalledNanos(), now - resumedAt, limit);
        checkMissingEntries(raft, now);
        if (!leads) {
            wasLeader = false;
            return;
        }
        if (!wasLeader) {
            wasLeader = true;
            peers.values().forEach(peer -> peer.heardAt = now);
        }
        peers.keySet().removeIf(store -> configuration.member(store) == null);
        for (Member member : configuration.members()) {
            if (member.storeId() != raft.storeId()) {
                check(member, limit, now);
            }
        }
    }

    /**
     * Warns about missing entries, because an operator may have stopped the other members without knowing that this
     * node needs them.
     */
    private void checkMissingEntries(Raft raft, long now) {
        if (!raft.isRepairing()) {
            isMissingEntries = false;
        } else if (!isMissingEntries) {
            isMissingEntries = true;
            nextMissingWarningAt = now + FIRST_WARNING_DELAY_NANOS;
        } else if (now - nextMissingWarningAt >= 0) {
            nextMissingWarningAt = now + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "damaged entries from {} on are still missing in this node's log, and no running node has sent"
                            + " them: start the other members; until then this node does not lead",
                    raft.last().index() + 1);
        }
    }

    private void check(Member member, long limit, long now) {
        PeerLiveness peer = peers.get(member.storeId());
        if (peer == null) {
            peer = new PeerLiveness();
            peer.heardAt = now;
            peer.nextLogAt = now;
            peers.put(member.storeId(), peer);
        }
        boolean silent = now - peer.heardAt > limit;
        if (silent == peer.silent) {
            return;
        }
        peer.silent = silent;
        String name = member.nodeId() + " at " + member.address();
        if (silent) {
            events.publish(new NodeEvent.PeerSilent(member.address()));
            peer.wasLogged = now - peer.nextLogAt >= 0;
            if (peer.wasLogged) {
                peer.nextLogAt = now + WARNING_INTERVAL_NANOS;
                LOG.warn("no message from {} for {} ms", name, TimeUnit.NANOSECONDS.toMillis(now - peer.heardAt));
            }
        } else {
            events.publish(new NodeEvent.PeerBack(member.address()));
            if (peer.wasLogged) {
                LOG.info("{} responds again", name);
            }
        }
    }
}

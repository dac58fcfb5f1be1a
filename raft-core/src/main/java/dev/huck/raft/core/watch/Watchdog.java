package dev.huck.raft.core.watch;

import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.consensus.Raft;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects components that make no progress for longer than the maximum election timeout: the disk, the state machine
 * or, on a leader, a peer. Reports each stall once, and again when it ends; log lines for a peer are limited to one
 * stall a minute. Also warns once a minute while damaged entries are missing that no node has sent. Used only on the
 * event-loop thread.
 */
final class Watchdog {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The delay before the first warning about missing entries, which gives the other nodes time to start. */
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Events events;
    private final Stall disk = new Stall("disk");
    private final Stall machine = new Stall("machine");
    private final Map<Long, Peer> peers = new TreeMap<>();
    private boolean led;
    private boolean lacks;
    private long lacksSayAt;

    /** The stall state of one component of this node: the disk or the state machine. */
    private final class Stall {
        private final String part;
        private boolean stalled;
        private long longest;

        Stall(String part) {
            this.part = part;
        }

        void look(long nanos, long limit) {
            if (nanos > limit) {
                longest = nanos;
                if (!stalled) {
                    stalled = true;
                    LOG.warn("the {} has made no progress for {} ms", part, TimeUnit.NANOSECONDS.toMillis(nanos));
                    events.tell(new NodeEvent.StallBegan(part));
                }
            } else if (stalled) {
                stalled = false;
                LOG.info("the {} works again after about {} ms", part, TimeUnit.NANOSECONDS.toMillis(longest));
                events.tell(new NodeEvent.StallEnded(part, longest));
            }
        }
    }

    /** The leader's record of when it last heard from a member. */
    private static final class Peer {
        long heardAt;
        boolean silent;
        boolean said;
        long sayAt;
    }

    Watchdog(Events events) {
        this.events = events;
    }

    /** Records that a peer has sent a message. */
    void heard(long store, long now) {
        Peer peer = peers.get(store);
        if (peer != null) {
            peer.heardAt = now;
        }
    }

    /** Checks the disk, the state machine, the log and the peers; called at the end of each event-loop iteration. */
    void look(Raft raft, boolean leads, long now) {
        Configuration configuration = raft.configuration();
        long limit = configuration.settings().electionMaxNanos();
        disk.look(raft.diskStalledNanos(), limit);
        machine.look(raft.machineStalledNanos(), limit);
        lookAtLog(raft, now);
        if (!leads) {
            led = false;
            return;
        }
        if (!led) {
            led = true;
            peers.values().forEach(peer -> peer.heardAt = now);
        }
        peers.keySet().removeIf(store -> configuration.member(store) == null);
        for (Member member : configuration.members()) {
            if (member.storeId() != raft.storeId()) {
                look(member, limit, now);
            }
        }
    }

    /**
     * Warns about missing entries, because an operator may have stopped the other members without knowing that this
     * node needs them.
     */
    private void lookAtLog(Raft raft, long now) {
        if (!raft.isRepairing()) {
            lacks = false;
        } else if (!lacks) {
            lacks = true;
            lacksSayAt = now + FIRST_NANOS;
        } else if (now - lacksSayAt >= 0) {
            lacksSayAt = now + AGAIN_NANOS;
            LOG.warn(
                    "damaged entries from {} on are still missing in this node's log, and no running node has sent"
                            + " them: start the other members; until then this node does not lead",
                    raft.last().index() + 1);
        }
    }

    private void look(Member member, long limit, long now) {
        Peer peer = peers.get(member.storeId());
        if (peer == null) {
            peer = new Peer();
            peer.heardAt = now;
            peer.sayAt = now;
            peers.put(member.storeId(), peer);
        }
        boolean silent = now - peer.heardAt > limit;
        if (silent == peer.silent) {
            return;
        }
        peer.silent = silent;
        String name = member.nodeId() + " at " + member.address();
        if (silent) {
            events.tell(new NodeEvent.PeerSilent(member.address()));
            peer.said = now - peer.sayAt >= 0;
            if (peer.said) {
                peer.sayAt = now + AGAIN_NANOS;
                LOG.warn("no message from {} for {} ms", name, TimeUnit.NANOSECONDS.toMillis(now - peer.heardAt));
            }
        } else {
            events.tell(new NodeEvent.PeerBack(member.address()));
            if (peer.said) {
                LOG.info("{} responds again", name);
            }
        }
    }
}

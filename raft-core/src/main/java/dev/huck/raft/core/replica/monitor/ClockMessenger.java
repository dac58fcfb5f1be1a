package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.clock.ClockPoller;
import dev.huck.runtime.clock.ClockReport;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.message.MemberStatusMessage.StatusReply;
import dev.huck.runtime.message.MemberStatusMessage.StatusRequest;
import java.util.Map;

/**
 * Carries the requests of the node's {@link ClockPoller}. They are status requests with a marked number, so that they work in a cluster
 * that is held at an earlier protocol; an earlier release answers them without its clock. Runs only on the event-loop thread.
 */
public final class ClockMessenger implements ClockPoller.Cluster {
    /** The upper three bytes of the number of each request for a clock. */
    private static final long MARK = 0xC10C_4B00_0000_0000L;

    private static final long ROUND_BITS = (1L << 40) - 1;

    private final PeerMessenger peers;
    private final Raft raft;
    private final ClusterClock clock;
    private final ClockPoller poller;

    /** The members of the cluster that this node is about to create. */
    private Configuration planned = Configuration.EMPTY;

    public ClockMessenger(
            NodeEnvironment environment, EventThread thread, PeerMessenger peers, Raft raft, ClusterClock clock) {
        this.peers = peers;
        this.raft = raft;
        this.clock = clock;
        long firstRound = MARK | ((environment.nanoTime() ^ environment.wallNanos() >> 8) & ROUND_BITS >> 1);
        this.poller = new ClockPoller(environment, thread, this, clock, firstRound);
    }

    /** Whether a status request or reply belongs to a poll of the clocks. */
    public static boolean isForClock(long call) {
        return (call & ~ROUND_BITS) == MARK;
    }

    public ClockPoller poller() {
        return poller;
    }

    /** Returns the time for the first entry of a new cluster; 0 until a majority of its members have told their clocks. */
    public long timeAmong(Configuration first) {
        planned = first;
        if (!clock.isKnown()) {
            poller.poll();
        }
        return clock.agreedNanos();
    }

    @Override
    public long self() {
        return raft.storeId();
    }

    @Override
    public Configuration configuration() {
        return raft.configuration().members().isEmpty() ? planned : raft.configuration();
    }

    @Override
    public long newestWallStamp() {
        return raft.newestWallStamp();
    }

    /** A member that has moved may be known only by the address from which it last sent. */
    @Override
    public void ask(Member member, long round) {
        peers.send(member.address(), 0, new StatusRequest(round));
        String heard = peers.lastKnownAddressOf(member.storeId());
        if (heard != null && !heard.equals(member.address())) {
            peers.send(heard, 0, new StatusRequest(round));
        }
    }

    /** Tells another node this node's clock. */
    public void onRequest(StatusRequest request, String sender, Role role) {
        Map<String, Long> times = poller.report().encode();
        peers.send(sender, 0, new StatusReply(request.call(), raft.storeId(), role, times));
    }

    /** Takes another node's clock into account. */
    public void onReply(StatusReply reply) {
        poller.onReply(reply.call(), reply.storeId(), ClockReport.decode(reply.statistics()));
    }
}

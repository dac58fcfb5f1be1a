package dev.huck.runtime.health;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.health.HealthFrame.Detour;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Answers the requests of other members' pollers, and sends this node's frames. Used on the poller's thread. */
final class HealthResponder {
    /** The periodic requests of all members share one report, whose cost grows with the number of replicas. */
    private static final long REPORT_MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A member that has answered this recently needs no probe. */
    private static final long RECENT_ANSWER_NANOS = LinkMonitor.CONFIRMED_NANOS / 2;

    private static final long MIN_CONFIRMATION_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final HealthPoller.LocalNode node;
    private final EventThread thread;
    private final LinkMonitor links;
    private final Runnable onUnconfirmed;
    private final List<HealthFrame> waiting = new ArrayList<>();
    private List<MemberInfo> awaited = List.of();
    private long probedAt;
    private EventThread.@Nullable Timer timer;
    private @Nullable NodeReport report;
    private long collectedAt;

    /** @param onUnconfirmed runs when a member that used to answer has not answered a probe in time */
    HealthResponder(HealthPoller.LocalNode node, EventThread thread, LinkMonitor links, Runnable onUnconfirmed) {
        this.node = node;
        this.thread = thread;
        this.links = links;
        this.onUnconfirmed = onUnconfirmed;
    }

    /** Returns the other members. */
    static List<MemberInfo> peers(NodeStatus status) {
        return status.members().stream()
                .filter(member -> !member.id().equals(status.id()))
                .toList();
    }

    /** Returns this node's report, without its links. */
    NodeReport report(boolean isFresh) {
        NodeReport known = report;
        if (isFresh || known == null || node.nanoTime() - collectedAt >= REPORT_MAX_AGE_NANOS) {
            known = node.report();
            report = known;
            collectedAt = node.nanoTime();
        }
        return known;
    }

    void onRequest(HealthFrame request) {
        if (request.type() != HealthFrame.Type.FRESH_REQUEST) {
            reply(request, false, node.nanoTime() - LinkMonitor.CONFIRMED_NANOS);
            return;
        }
        waiting.add(request);
        if (timer == null) {
            probeLinks();
            onAnswer();
        }
    }

    /** Members that were silent get a probe too, because they may be back, but the reply does not wait for them. */
    private void probeLinks() {
        NodeStatus status = node.status();
        probedAt = node.nanoTime();
        List<MemberInfo> stale = peers(status).stream()
                .filter(peer -> !links.hasAnsweredSince(peer, probedAt - RECENT_ANSWER_NANOS))
                .toList();
        awaited = stale.stream()
                .filter(peer -> links.stateOf(peer, probedAt).carriesSmallFrames())
                .toList();
        for (MemberInfo peer : stale) {
            node.send(
                    peer.address(), request(status, HealthFrame.Type.PERIODIC_REQUEST, HealthFrame.SMALL_PROBE, null));
        }
        timer = thread.schedule(confirmationTimeoutNanos(), () -> {
            replyToWaiting();
            onUnconfirmed.run();
        });
    }

    /**
     * Returns how long the reply to a fresh request waits for this node's links to be confirmed. A later answer must still be
     * recent when the requester asks again, or a slow link would never count.
     */
    private long confirmationTimeoutNanos() {
        return Math.max(MIN_CONFIRMATION_TIMEOUT_NANOS, HealthPoller.requestIntervalNanos(node) - RECENT_ANSWER_NANOS);
    }

    /** Sends the waiting replies once all probed members have answered. */
    void onAnswer() {
        if (timer != null && awaited.stream().allMatch(peer -> links.hasAnsweredSince(peer, probedAt))) {
            timer.cancel();
            replyToWaiting();
        }
    }

    private void replyToWaiting() {
        timer = null;
        // The wait for a silent member must not outdate the answers of the others.
        long now = node.nanoTime();
        long since = now - Math.max(LinkMonitor.CONFIRMED_NANOS, now - probedAt + RECENT_ANSWER_NANOS);
        for (int i = 0; i < waiting.size(); i++) {
            reply(waiting.get(i), i == 0, since);
        }
        waiting.clear();
    }

    /** @param since an answer at or after this time confirms a link */
    private void reply(HealthFrame request, boolean isFresh, long since) {
        NodeStatus status = node.status();
        NodeReport own =
                request.poll() < 0 ? NodeReport.EMPTY : report(isFresh).withLinks(links.states(peers(status), since));
        Detour came = request.detour();
        Detour back = came == null ? null : new Detour(came.via(), request.storeId());
        byte[] frame = new HealthFrame(
                        status.clusterId(),
                        HealthFrame.Type.REPLY,
                        request.poll(),
                        status.storeId(),
                        node.address(),
                        back,
                        own)
                .encode();
        if (back == null) {
            node.send(request.address(), frame);
        } else {
            sendToMember(back.via(), frame);
        }
    }

    /** Sends nothing if this node has taken over the member's address, because it would pass the frame to itself forever. */
    void sendToMember(long storeId, byte[] frame) {
        for (MemberInfo peer : peers(node.status())) {
            if (peer.storeId() == storeId && !peer.address().equals(node.address())) {
                node.send(peer.address(), frame);
            }
        }
    }

    byte[] request(NodeStatus status, HealthFrame.Type type, long poll, @Nullable Detour detour) {
        return new HealthFrame(
                        status.clusterId(), type, poll, status.storeId(), node.address(), detour, NodeReport.EMPTY)
                .encode();
    }
}

package dev.huck.runtime.health;

import dev.huck.raft.api.admin.MemberInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Tracks which members this node reaches directly, and whether large frames reach them too. A link is judged by the number
 * of missed answers, not by time alone, so that a pause of this node breaks none. Used on the poller's thread.
 */
final class LinkMonitor {
    /** An answer confirms a link for this long. */
    static final long CONFIRMED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int MISSED_POLLS_UNTIL_BROKEN = 3;
    private static final long MIN_NANOS_UNTIL_BROKEN = TimeUnit.SECONDS.toNanos(3);

    private static final long LARGE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long LARGE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** After a power failure of the other node, the transport needs about six retries to replace its connection. */
    private static final int RETRIES_UNTIL_LARGE_LOST = 8;

    private static final class Link {
        long answeredAt;
        int missedPolls;
        long firstMissedAt;
        boolean awaitsLarge;
        long largeSentAt;
        int largeRetries;

        Link(long now) {
            answeredAt = now - LARGE_INTERVAL_NANOS;
            largeSentAt = answeredAt;
        }
    }

    private final LongSupplier clock;
    /** By the member's store id. Never iterated where the order matters. */
    private final Map<Long, Link> links = new HashMap<>();

    LinkMonitor(LongSupplier clock) {
        this.clock = clock;
    }

    private Link linkTo(long storeId) {
        return links.computeIfAbsent(storeId, any -> new Link(clock.getAsLong()));
    }

    /** Records a reply that has come directly from a member. */
    void onReply(HealthFrame reply) {
        Link link = linkTo(reply.storeId());
        link.answeredAt = clock.getAsLong();
        link.missedPolls = 0;
        if (reply.poll() == HealthFrame.LARGE_PROBE) {
            link.awaitsLarge = false;
            link.largeRetries = 0;
        }
    }

    /** Counts a miss for each of the other members that has not answered since a poll began, and sends the large probes that are due. */
    void onPollEnded(List<MemberInfo> peers, long beganAt, Consumer<MemberInfo> sendLargeProbe) {
        long now = clock.getAsLong();
        Set<Long> storeIds = peers.stream().map(MemberInfo::storeId).collect(Collectors.toSet());
        links.keySet().retainAll(storeIds);
        for (MemberInfo peer : peers) {
            Link link = linkTo(peer.storeId());
            if (link.answeredAt - beganAt < 0 && link.missedPolls++ == 0) {
                link.firstMissedAt = now;
            }
            // A lost probe says something about its size only if the member has answered something else meanwhile.
            if (link.answeredAt - link.largeSentAt > 0
                    && now - link.largeSentAt >= (link.awaitsLarge ? LARGE_RETRY_NANOS : LARGE_INTERVAL_NANOS)) {
                link.largeRetries += link.awaitsLarge ? 1 : 0;
                link.awaitsLarge = true;
                link.largeSentAt = now;
                sendLargeProbe.accept(peer);
            }
        }
    }

    /** Whether a member has answered at or after a time. */
    boolean hasAnsweredSince(MemberInfo peer, long time) {
        return linkTo(peer.storeId()).answeredAt - time >= 0;
    }

    /** Returns the states by the id of the member. An answer at or after {@code since} confirms a link. */
    Map<String, LinkState> states(List<MemberInfo> peers, long since) {
        Map<String, LinkState> states = new TreeMap<>();
        peers.forEach(peer -> states.put(peer.id(), stateOf(peer, since)));
        return states;
    }

    LinkState stateOf(MemberInfo peer, long since) {
        long now = clock.getAsLong();
        Link link = linkTo(peer.storeId());
        // Large replies stall the connection for small frames too, so that a bad MTU can make a member silent at times.
        if (link.largeRetries >= RETRIES_UNTIL_LARGE_LOST) {
            return LinkState.LARGE_LOST;
        }
        if (link.missedPolls >= MISSED_POLLS_UNTIL_BROKEN && now - link.firstMissedAt >= MIN_NANOS_UNTIL_BROKEN) {
            return LinkState.BROKEN;
        }
        if (link.missedPolls > 0) {
            return LinkState.SILENT;
        }
        if (link.largeRetries > 0 || (link.awaitsLarge && now - link.largeSentAt >= LARGE_RETRY_NANOS)) {
            return LinkState.LARGE_LATE;
        }
        return link.answeredAt - since >= 0 ? LinkState.CONFIRMED : LinkState.ASSUMED;
    }
}

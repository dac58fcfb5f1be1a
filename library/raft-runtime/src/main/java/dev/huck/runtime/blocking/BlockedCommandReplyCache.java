package dev.huck.runtime.blocking;

import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.message.ForwardingMessage.OutstandingCommands;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ReplicationErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Caches, on the leader's side of a forwarding link, the answers to a follower's blocked commands: first the notice
 * that a command is blocked, later its reply. An answer is kept until the follower has received it, because the
 * follower can't tell a lost answer from a command that is still blocked. Used only on the event-loop thread.
 */
public final class BlockedCommandReplyCache {
    /**
     * The maximum bytes of cached replies. Beyond this limit, a lost reply becomes {@code UNKNOWN}. A reply usually
     * stays cached for half a second.
     */
    static final long MAX_BYTES = 1 << 20;

    private static final byte[] BLOCKED_MARKER = {};
    private static final byte[] UNKNOWN_REPLY = ReplyCodec.encoded(ReplicationErrors.UNKNOWN);

    private final Map<Long, CachedAnswer> bySequence = new HashMap<>();
    private long bytes;

    private record CachedAnswer(long connection, ForwardedReply answer) {
        boolean waits() {
            return answer.reply().length == 0;
        }
    }

    /**
     * Records that a forwarded command is blocked.
     *
     * @param command the command's position in the log, by which the follower identifies it
     * @return the notice to send to the follower
     */
    public ForwardedReply waits(long sequence, long connection, long command) {
        ForwardedReply answer = new ForwardedReply(sequence, command, BLOCKED_MARKER);
        bySequence.put(sequence, new CachedAnswer(connection, answer));
        return answer;
    }

    /** Caches a command's reply if the command had been blocked. */
    public void answered(ForwardedReply answer) {
        CachedAnswer before = bySequence.get(answer.sequence());
        if (before != null && before.waits()) {
            boolean fits = bytes + answer.reply().length <= MAX_BYTES;
            ForwardedReply kept = fits ? answer : new ForwardedReply(answer.sequence(), answer.index(), UNKNOWN_REPLY);
            bytes += kept.reply().length;
            bySequence.put(answer.sequence(), new CachedAnswer(before.connection, kept));
        }
    }

    /** Returns the answers that must be sent again, given the list of answers that the follower still expects. */
    public List<ForwardedReply> answersToResend(OutstandingCommands expected) {
        List<ForwardedReply> missing = new ArrayList<>();
        for (long sequence : expected.waiting()) {
            CachedAnswer kept = bySequence.get(sequence);
            if (kept == null) {
                missing.add(new ForwardedReply(sequence, 0, UNKNOWN_REPLY));
            } else if (!kept.waits()) {
                CoverageMark.BLOCKED_REPLY_RESENT.reach();
                missing.add(kept.answer);
            }
        }
        for (long sequence : expected.others()) {
            CachedAnswer kept = bySequence.get(sequence);
            if (kept != null) {
                missing.add(kept.answer);
            }
        }
        return missing;
    }

    /**
     * Removes the answers that the follower has stopped expecting.
     *
     * @return the connections whose commands are still blocked although their clients have disconnected
     */
    public List<Long> release(OutstandingCommands expected) {
        Set<Long> open = new HashSet<>(expected.waiting());
        open.addAll(expected.others());
        List<Long> blockedConnections = new ArrayList<>();
        bySequence.entrySet().removeIf(each -> {
            boolean done = each.getKey() < expected.next() && !open.contains(each.getKey());
            if (done) {
                forget(each.getValue(), blockedConnections);
            }
            return done;
        });
        return blockedConnections;
    }

    /**
     * Removes all answers, because the follower has stopped reporting.
     *
     * @return the connections whose commands are still blocked
     */
    public List<Long> releaseAll() {
        List<Long> blockedConnections = new ArrayList<>();
        bySequence.values().forEach(each -> forget(each, blockedConnections));
        bySequence.clear();
        return blockedConnections;
    }

    /**
     * Removes the commands that are still blocked. Replies are kept, as the follower may be alive and ask for them.
     *
     * @return the connections of the removed commands
     */
    public List<Long> releaseBlocked() {
        List<Long> blockedConnections = bySequence.values().stream()
                .filter(CachedAnswer::waits)
                .map(CachedAnswer::connection)
                .toList();
        bySequence.values().removeIf(CachedAnswer::waits);
        return blockedConnections;
    }

    private void forget(CachedAnswer kept, List<Long> blockedConnections) {
        bytes -= kept.answer.reply().length;
        if (kept.waits()) {
            blockedConnections.add(kept.connection);
        }
    }
}

package dev.huck.raft.core.replica;

import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.message.Forwarding.Answer;
import dev.huck.raft.core.message.Forwarding.Expected;
import dev.huck.raft.core.reply.ReplyBytes;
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
final class KeptAnswers {
    /**
     * The maximum bytes of cached replies. Beyond this limit, a lost reply becomes {@code UNKNOWN}. A reply usually
     * stays cached for half a second.
     */
    static final long MOST_BYTES = 1 << 20;

    private static final byte[] WAITS = {};
    private static final byte[] LOST = ReplyBytes.encoded(ReplicationErrors.UNKNOWN);

    private final Map<Long, Kept> all = new HashMap<>();
    private long bytes;

    private record Kept(long connection, Answer answer) {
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
    Answer waits(long place, long connection, long command) {
        Answer answer = new Answer(place, command, WAITS);
        all.put(place, new Kept(connection, answer));
        return answer;
    }

    /** Caches a command's reply if the command had been blocked. */
    void answered(Answer answer) {
        Kept before = all.get(answer.place());
        if (before != null && before.waits()) {
            boolean fits = bytes + answer.reply().length <= MOST_BYTES;
            Answer kept = fits ? answer : new Answer(answer.place(), answer.index(), LOST);
            bytes += kept.reply().length;
            all.put(answer.place(), new Kept(before.connection, kept));
        }
    }

    /** Returns the answers that must be sent again, given the list of answers that the follower still expects. */
    List<Answer> missing(Expected expected) {
        List<Answer> missing = new ArrayList<>();
        for (long place : expected.waiting()) {
            Kept kept = all.get(place);
            if (kept == null) {
                missing.add(new Answer(place, 0, LOST));
            } else if (!kept.waits()) {
                missing.add(kept.answer);
            }
        }
        for (long place : expected.others()) {
            Kept kept = all.get(place);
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
    List<Long> release(Expected expected) {
        Set<Long> open = new HashSet<>(expected.waiting());
        open.addAll(expected.others());
        List<Long> left = new ArrayList<>();
        all.entrySet().removeIf(each -> {
            boolean done = each.getKey() < expected.next() && !open.contains(each.getKey());
            if (done) {
                forget(each.getValue(), left);
            }
            return done;
        });
        return left;
    }

    /**
     * Removes all answers, because the follower has stopped reporting.
     *
     * @return the connections whose commands are still blocked
     */
    List<Long> releaseAll() {
        List<Long> left = new ArrayList<>();
        all.values().forEach(each -> forget(each, left));
        all.clear();
        return left;
    }

    /**
     * Removes the commands that are still blocked. Replies are kept, as the follower may be alive and ask for them.
     *
     * @return the connections of the removed commands
     */
    List<Long> releaseWaiting() {
        List<Long> left =
                all.values().stream().filter(Kept::waits).map(Kept::connection).toList();
        all.values().removeIf(Kept::waits);
        return left;
    }

    private void forget(Kept kept, List<Long> left) {
        bytes -= kept.answer.reply().length;
        if (kept.waits()) {
            left.add(kept.connection);
        }
    }
}

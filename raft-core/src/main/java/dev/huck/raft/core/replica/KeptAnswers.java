package dev.huck.raft.core.replica;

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
 * What a follower was told of its commands that wait for others: that they do, and later the answer. It is kept until the
 * follower has the answer, as it can't know when to miss one. The leader's side of a link; loop stage only.
 */
final class KeptAnswers {
    /** Of answers. Beyond that, a lost one is {@code UNKNOWN}; usually they are kept for half a second. */
    static final long MOST_BYTES = 1 << 20;

    private static final byte[] WAITS = {};
    private static final byte[] LOST = ReplyBytes.encoded(Requests.UNKNOWN);

    private final Map<Long, Kept> all = new HashMap<>();
    private long bytes;

    private record Kept(long connection, Answer answer) {
        boolean waits() {
            return answer.reply().length == 0;
        }
    }

    /**
     * A command waits.
     *
     * @param command its place in the log, by which the follower knows it
     * @return what to tell the follower
     */
    Answer waits(long place, long connection, long command) {
        Answer answer = new Answer(place, command, WAITS);
        all.put(place, new Kept(connection, answer));
        return answer;
    }

    /** A command was answered; keeps the answer if it had waited. */
    void answered(Answer answer) {
        Kept before = all.get(answer.place());
        if (before != null && before.waits()) {
            boolean fits = bytes + answer.reply().length <= MOST_BYTES;
            Answer kept = fits ? answer : new Answer(answer.place(), answer.index(), LOST);
            bytes += kept.reply().length;
            all.put(answer.place(), new Kept(before.connection, kept));
        }
    }

    /** What has to be sent again, given what the follower still expects. */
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
     * Forgets what the follower no longer expects.
     *
     * @return connections whose commands wait, though their clients have left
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
     * Forgets everything, as the follower expects nothing.
     *
     * @return connections whose commands wait
     */
    List<Long> releaseAll() {
        List<Long> left = new ArrayList<>();
        all.values().forEach(each -> forget(each, left));
        all.clear();
        return left;
    }

    /**
     * Forgets the commands that still wait. Answers are kept, as the follower may be alive and ask for them.
     *
     * @return the connections of these commands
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

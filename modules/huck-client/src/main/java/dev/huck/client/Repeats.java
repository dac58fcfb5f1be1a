package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Decides what is sent again after a connection.
 *
 * <p>A write is repeated only if it was refused, a read always. But commands take effect in their order. So what precedes a
 * write that has taken effect, or may have, comes too late, unless its caller waits for it; and what follows a command that is
 * repeated is repeated with it, if it is a read: it has not seen that one.
 */
final class Repeats {
    private Repeats() {}

    /**
     * Finds what to repeat.
     *
     * @param sent all with their answers, in order
     * @param reads whether a command changes nothing
     * @return some of them, in order
     */
    static List<Request> of(List<Request> sent, Predicate<Request> reads) {
        int begin = 0;
        while (begin < sent.size() && isGood(answer(sent.get(begin)))) {
            begin++;
        }
        List<Request> again = new ArrayList<>();
        boolean isTooLate = false;
        for (int i = sent.size() - 1; i >= begin; i--) {
            Request request = sent.get(i);
            boolean isRead = reads.test(request);
            if (!isRead && answer(request).outcome() != Outcome.REFUSED) {
                isTooLate = true;
            } else if (isRead || Replies.isPassing(answer(request))) {
                if (!request.isDone() && (!isTooLate || request.isAwaited)) {
                    again.add(request);
                }
            }
        }
        Collections.reverse(again);
        return again;
    }

    private static Answer answer(Request request) {
        return Objects.requireNonNull(request.answer);
    }

    private static boolean isGood(Answer answer) {
        return answer.outcome() == Outcome.ANSWERED;
    }
}

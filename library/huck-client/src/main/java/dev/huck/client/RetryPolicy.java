package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Decides which requests are resent after a refusal or a lost connection.
 *
 * <p>A write is retried only if it was refused; a read can always be retried. But commands must take effect in order.
 * So a request that precedes a write that was, or may have been, executed is not retried, unless its caller blocks on
 * the reply. A read that follows a retried request is retried too, because the read has not seen that request's effect.
 */
final class RetryPolicy {
    private RetryPolicy() {}

    /**
     * Selects the requests to resend.
     *
     * @param sent the sent requests, in order, each with its answer
     * @param reads tests whether a request is read-only
     * @return the requests to resend, in their original order
     */
    static List<PendingRequest> selectRetries(List<PendingRequest> sent, Predicate<PendingRequest> reads) {
        int begin = 0;
        while (begin < sent.size() && isAnswered(answer(sent.get(begin)))) {
            begin++;
        }
        List<PendingRequest> again = new ArrayList<>();
        boolean isTooLate = false;
        for (int i = sent.size() - 1; i >= begin; i--) {
            PendingRequest request = sent.get(i);
            boolean isRead = reads.test(request);
            if (!isRead && answer(request).outcome() != Outcome.REFUSED) {
                isTooLate = true;
            } else if (isRead || ReplyClassifier.isRetryable(answer(request))) {
                if (!request.isDone() && (!isTooLate || request.isSynchronous)) {
                    again.add(request);
                }
            }
        }
        Collections.reverse(again);
        return again;
    }

    private static Answer answer(PendingRequest request) {
        return Objects.requireNonNull(request.answer);
    }

    private static boolean isAnswered(Answer answer) {
        return answer.outcome() == Outcome.ANSWERED;
    }
}

package dev.huck.raft.core.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.raft.core.contract.ReplicationErrors;
import dev.huck.raft.core.message.Forwarding.Answer;
import dev.huck.raft.core.message.Forwarding.Expected;
import dev.huck.raft.core.reply.ReplyBytes;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeptAnswersTest {
    private static final long CLIENT = 7;

    private final KeptAnswers kept = new KeptAnswers();

    private static Expected expected(long next, List<Long> waiting, List<Long> others) {
        return new Expected(1, 2, 3, next, waiting, others);
    }

    private static byte[] unknown() {
        ReplyBytes reply = new ReplyBytes();
        reply.error(ReplicationErrors.UNKNOWN);
        return reply.take().get(0);
    }

    @Test
    void anAnswerIsSentAgainUntilTheFollowerHasIt() {
        kept.waits(4, CLIENT, 77);
        Expected waiting = expected(5, List.of(4L), List.of());
        assertEquals(List.of(), kept.missing(waiting), "there is none yet");
        assertEquals(List.of(), kept.release(waiting));

        Answer answer = new Answer(4, 9, new byte[] {1});
        kept.answered(answer);
        for (int i = 0; i < 2; i++) {
            assertSame(answer, kept.missing(waiting).get(0));
            assertEquals(List.of(), kept.release(waiting));
        }
        assertEquals(List.of(), kept.release(expected(5, List.of(), List.of())), "its client is still there");
        kept.answered(answer);
        assertEquals(List.of(), kept.missing(expected(5, List.of(), List.of(4L))), "it is forgotten");
    }

    @Test
    void thatACommandWaitsIsSaidAgainToo() {
        Answer waits = kept.waits(4, CLIENT, 77);
        assertEquals(List.of(waits), kept.missing(expected(5, List.of(), List.of(3L, 4L))));
    }

    @Test
    void whatTheFollowerDoesNotExpectHasLostItsClient() {
        kept.waits(4, CLIENT, 77);
        kept.waits(5, CLIENT + 1, 77);
        assertEquals(List.of(), kept.release(expected(4, List.of(), List.of())), "it was not sent by then");
        assertEquals(List.of(CLIENT), kept.release(expected(6, List.of(5L), List.of())));
        assertEquals(List.of(CLIENT + 1), kept.releaseAll());
        assertEquals(List.of(), kept.releaseAll());
    }

    /** The element popped for the command is lost, so the client must learn that the outcome is unknown. */
    @Test
    void whatCanNotBeSentAgainIsUnknown() {
        assertEquals(
                List.of(4L),
                kept.missing(expected(5, List.of(4L), List.of())).stream()
                        .map(Answer::place)
                        .toList());
        kept.waits(5, CLIENT, 77);
        kept.waits(6, CLIENT, 77);
        kept.answered(new Answer(5, 9, new byte[(int) KeptAnswers.MOST_BYTES]));
        kept.answered(new Answer(6, 9, new byte[] {1}));
        for (Answer each : kept.missing(expected(7, List.of(4L, 6L), List.of()))) {
            assertArrayEquals(unknown(), each.reply());
        }
        kept.release(expected(7, List.of(), List.of()));
        kept.waits(7, CLIENT, 77);
        kept.answered(new Answer(7, 9, new byte[] {1}));
        assertEquals(1, kept.missing(expected(8, List.of(7L), List.of())).get(0).reply().length, "there is room again");
    }

    @Test
    void followerThatCannotBeReachedLosesItsPlacesInLineButNoAnswer() {
        kept.waits(4, CLIENT, 77);
        kept.waits(5, CLIENT + 1, 78);
        Answer answer = new Answer(4, 9, new byte[] {1});
        kept.answered(answer);

        assertEquals(List.of(CLIENT + 1), kept.releaseWaiting());
        assertEquals(List.of(), kept.releaseWaiting());
        List<Answer> missing = kept.missing(expected(6, List.of(4L, 5L), List.of()));
        assertSame(answer, missing.get(0));
        assertArrayEquals(unknown(), missing.get(1).reply());
    }
}

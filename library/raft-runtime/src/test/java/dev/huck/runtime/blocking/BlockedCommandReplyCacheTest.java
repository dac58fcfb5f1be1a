package dev.huck.runtime.blocking;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.runtime.message.ForwardingMessage.ForwardedReply;
import dev.huck.runtime.message.ForwardingMessage.OutstandingCommands;
import dev.huck.runtime.reply.ReplyCodec;
import dev.huck.runtime.request.ReplicationErrors;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockedCommandReplyCacheTest {
    private static final long CLIENT = 7;

    private final BlockedCommandReplyCache cache = new BlockedCommandReplyCache();

    private static OutstandingCommands expected(long next, List<Long> waiting, List<Long> others) {
        return new OutstandingCommands(1, 2, 3, next, waiting, others);
    }

    private static byte[] unknown() {
        ReplyCodec reply = new ReplyCodec();
        reply.error(ReplicationErrors.UNKNOWN);
        return reply.take().get(0);
    }

    @Test
    void replyIsResentUntilTheFollowerHasReceivedIt() {
        cache.waits(4, CLIENT, 77);
        OutstandingCommands waiting = expected(5, List.of(4L), List.of());
        assertEquals(List.of(), cache.answersToResend(waiting), "there is none yet");
        assertEquals(List.of(), cache.release(waiting));

        ForwardedReply answer = new ForwardedReply(4, 9, new byte[] {1});
        cache.answered(answer);
        for (int i = 0; i < 2; i++) {
            assertSame(answer, cache.answersToResend(waiting).get(0));
            assertEquals(List.of(), cache.release(waiting));
        }
        assertEquals(List.of(), cache.release(expected(5, List.of(), List.of())), "its client is still there");
        cache.answered(answer);
        assertEquals(List.of(), cache.answersToResend(expected(5, List.of(), List.of(4L))), "it is forgotten");
    }

    @Test
    void blockedNoticeIsResentToo() {
        ForwardedReply waits = cache.waits(4, CLIENT, 77);
        assertEquals(List.of(waits), cache.answersToResend(expected(5, List.of(), List.of(3L, 4L))));
    }

    @Test
    void blockedCommandThatFollowerStopsExpectingCountsAsDisconnected() {
        cache.waits(4, CLIENT, 77);
        cache.waits(5, CLIENT + 1, 77);
        assertEquals(List.of(), cache.release(expected(4, List.of(), List.of())), "it was not sent by then");
        assertEquals(List.of(CLIENT), cache.release(expected(6, List.of(5L), List.of())));
        assertEquals(List.of(CLIENT + 1), cache.releaseAll());
        assertEquals(List.of(), cache.releaseAll());
    }

    /** The element popped for the command is lost, so the client must learn that the outcome is unknown. */
    @Test
    void replyThatIsNotCachedIsResentAsUnknownOutcome() {
        assertEquals(
                List.of(4L),
                cache.answersToResend(expected(5, List.of(4L), List.of())).stream()
                        .map(ForwardedReply::sequence)
                        .toList());
        cache.waits(5, CLIENT, 77);
        cache.waits(6, CLIENT, 77);
        cache.answered(new ForwardedReply(5, 9, new byte[(int) BlockedCommandReplyCache.MAX_BYTES]));
        cache.answered(new ForwardedReply(6, 9, new byte[] {1}));
        for (ForwardedReply each : cache.answersToResend(expected(7, List.of(4L, 6L), List.of()))) {
            assertArrayEquals(unknown(), each.reply());
        }
        cache.release(expected(7, List.of(), List.of()));
        cache.waits(7, CLIENT, 77);
        cache.answered(new ForwardedReply(7, 9, new byte[] {1}));
        assertEquals(
                1,
                cache.answersToResend(expected(8, List.of(7L), List.of()))
                        .get(0)
                        .reply()
                        .length,
                "there is room again");
    }

    @Test
    void unreachableFollowerLosesItsBlockedCommandsButNoCachedReply() {
        cache.waits(4, CLIENT, 77);
        cache.waits(5, CLIENT + 1, 78);
        ForwardedReply answer = new ForwardedReply(4, 9, new byte[] {1});
        cache.answered(answer);

        assertEquals(List.of(CLIENT + 1), cache.releaseBlocked());
        assertEquals(List.of(), cache.releaseBlocked());
        List<ForwardedReply> missing = cache.answersToResend(expected(6, List.of(4L, 5L), List.of()));
        assertSame(answer, missing.get(0));
        assertArrayEquals(unknown(), missing.get(1).reply());
    }

    @Test
    void firstReplyToABlockedCommandIsNeverReplaced() {
        cache.waits(4, CLIENT, 77);
        ForwardedReply first = new ForwardedReply(4, 9, new byte[] {1});
        cache.answered(first);
        cache.answered(new ForwardedReply(4, 10, new byte[] {2}));
        assertEquals(List.of(first), cache.answersToResend(expected(5, List.of(4L), List.of())));
    }
}

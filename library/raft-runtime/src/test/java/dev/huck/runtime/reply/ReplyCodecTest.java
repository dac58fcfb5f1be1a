package dev.huck.runtime.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import java.lang.management.ManagementFactory;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;

/** Tests the encoding of replies that are sent to a client through another node. */
final class ReplyCodecTest {
    private final ReplyCodec bytes = new ReplyCodec();

    private static void everything(Reply reply) {
        reply.array(13);
        reply.nilArray();
        reply.bool(false);
        reply.bulk(new byte[0], 0, 0);
        reply.simple("yes");
        reply.error("ERR no");
        reply.integer(-5);
        reply.bulk(new byte[] {9, 1, 2, 9}, 1, 2);
        reply.nil();
        reply.map(1);
        reply.text("key");
        reply.set(2);
        reply.decimal(1.5);
        reply.bool(true);
        reply.verbatim("zürich");
        reply.pairs(1);
        reply.pair();
        reply.integer(1);
        reply.integer(2);
        reply.decimal("1.50");
        reply.entries(1);
        reply.entry();
        reply.integer(3);
        reply.integer(4);
    }

    private static List<Result> results(byte[] encoded) {
        ReplyResultCollector results = new ReplyResultCollector();
        ReplyCodec.replay(encoded, results);
        return results(results);
    }

    private static List<Result> results(ReplyResultCollector replies) {
        return replies.take().stream().map(Answer::result).toList();
    }

    @Test
    void everyKindOfReplySurvivesEncodingAndDecoding() {
        everything(bytes);
        ReplyResultCollector direct = new ReplyResultCollector();
        everything(direct);
        List<byte[]> taken = bytes.take();
        assertEquals(1, taken.size());
        assertEquals(results(direct).toString(), results(taken.get(0)).toString());
    }

    @Test
    void eachReplyIsEncodedSeparately() {
        bytes.integer(1);
        bytes.array(2);
        bytes.nil();
        bytes.array(0);
        bytes.nilArray();
        List<byte[]> taken = bytes.take();
        assertEquals(3, taken.size());
        assertEquals(List.of(new Result.Int(1)), results(taken.get(0)));
        assertEquals(0, bytes.take().size());
    }

    @Test
    void rewindDiscardsThePartialReply() {
        bytes.integer(1);
        int mark = bytes.mark();
        bytes.array(3);
        bytes.simple("half");
        bytes.rewind(mark);
        bytes.error("ERR instead");
        List<byte[]> taken = bytes.take();
        assertEquals(2, taken.size());
        assertEquals(List.of(new Result.Error("ERR instead")), results(taken.get(1)));
    }

    @Test
    void aCallThatThrowsHasWrittenNothing() {
        byte[] two = new byte[2];
        assertThrows(RuntimeException.class, () -> bytes.bulk(two, 1, 2));
        assertThrows(RuntimeException.class, () -> bytes.bulk(two, 0, -100));
        assertThrows(RuntimeException.class, () -> bytes.map(Integer.MAX_VALUE));
        bytes.integer(1);
        List<byte[]> taken = bytes.take();
        assertEquals(1, taken.size());
        assertEquals(List.of(new Result.Int(1)), results(taken.get(0)));
    }

    @Test
    void invalidBytesAreRejected() {
        assertThrows(RuntimeException.class, () -> results(new byte[] {99}));
        assertThrows(RuntimeException.class, () -> results(new byte[] {4, 0, 0, 1, 0, 7}));
    }

    @Test
    void replyThatExceedsTheLimitIsReplacedByAnError() {
        bytes.limit(1 << 20, 100);
        byte[] value = new byte[400_000];
        bytes.bulk(value);
        assertFalse(bytes.isLastReplaced());
        bytes.array(3);
        bytes.bulk(value);
        bytes.bulk(value);
        everything(bytes);
        assertTrue(bytes.isLastReplaced());
        bytes.bulk(value);
        List<byte[]> taken = bytes.take();
        assertEquals(List.of(false, true, false), refusals(taken));
        assertTrue(results(taken.get(1)).toString().contains("1 MB"));
        bytes.bulk(new byte[1_000_000]);
        assertEquals(List.of(false), refusals(bytes.take()));
    }

    @Test
    void smallElementsCountTowardsTheLimitButAShortReplyAlwaysFits() {
        bytes.limit(1_000, 105);
        for (int size : new int[] {100, 101}) {
            bytes.array(size);
            for (int i = 0; i < size; i++) {
                bytes.nil();
            }
        }
        assertEquals(List.of(false, true), refusals(bytes.take()));
    }

    private static List<Boolean> refusals(List<byte[]> replies) {
        return replies.stream()
                .map(reply -> ReplyCodec.isError(reply, "NOREPLY"))
                .toList();
    }

    @Test
    void bufferIsNotCopiedForEachElementOfAReplyWithinTheGuaranteedSize() throws JMException {
        long before = allocated();
        bytes.limit(0, 256 << 10);
        bytes.array(20_000);
        for (int i = 0; i < 20_000; i++) {
            bytes.integer(i);
        }
        assertEquals(List.of(false), refusals(bytes.take()));
        assertTrue(allocated() - before < 50 << 20);
    }

    private static long allocated() throws JMException {
        return (long) ManagementFactory.getPlatformMBeanServer()
                .getAttribute(new ObjectName("java.lang:type=Threading"), "CurrentThreadAllocatedBytes");
    }
}

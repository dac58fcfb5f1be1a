package dev.huck.runtime.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.testing.TextReplySink;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the client gets exactly one reply, whatever the application code writes. */
final class ExactlyOneReplyGuardTest {
    private static final String WRONG = "-ERR internal error in the reply (see the log of the node)";
    private final AtomicInteger closed = new AtomicInteger();
    private final ExactlyOneReplyGuard guard = new ExactlyOneReplyGuard(closed::incrementAndGet);

    private String written(Consumer<Reply> respond) {
        TextReplySink sink = new TextReplySink(true);
        guard.run(sink, respond, "a test");
        return sink.text.toString();
    }

    @Test
    void rewordedErrorHasTheResultHashOfTheReleasedWording() {
        TextReplySink sink = new TextReplySink(true);
        guard.begin(sink);
        guard.replace("ERR internal error at index 7");
        long released = guard.resultHash();
        guard.begin(sink);
        guard.replace("ERR wrong number of arguments", "ERR internal error at index 7");
        assertEquals(released, guard.resultHash());
        assertEquals("-ERR internal error at index 7 -ERR wrong number of arguments", sink.text.toString());
        guard.error("ERR more");
        assertNotEquals(released, guard.resultHash());
    }

    private List<Object> outcome(Consumer<Reply> respond) {
        return List.of(written(respond), guard.resultHash(), guard.alternateHash());
    }

    @Test
    void okHasTheSameHashAsTheSimpleStringOk() {
        assertEquals(outcome(reply -> reply.simple("OK")), outcome(Reply::ok));
        assertEquals(
                outcome(reply -> {
                    reply.array(1);
                    reply.simple("OK");
                }),
                outcome(reply -> {
                    reply.array(1);
                    reply.ok();
                }));
    }

    /**
     * Asserts that a reply written by a command table and the same result returned in the free form have matching
     * alternate hashes.
     */
    private void assertSame(Consumer<Reply> written, Object returned, boolean heard) {
        guard.begin(null);
        written.accept(guard);
        long table = guard.resultHash();
        long tableElse = guard.alternateHash();
        guard.begin(heard ? new TextReplySink(true) : null);
        guard.setResult(returned);
        if (heard) {
            written.accept(guard);
        }
        assertEquals(table, guard.alternateHash(), "in the free form, " + returned);
        assertEquals(guard.resultHash(), tableElse, "in a table, " + returned);
        assertNotEquals(table, guard.resultHash());
    }

    @Test
    void sessionResultHasTheAlternateHashOfTheOtherStateMachineStyle() {
        ExactlyOneReplyGuard table = new ExactlyOneReplyGuard(() -> {});
        table.run(new ReplyCodec(), reply -> reply.integer(7), "a command");
        ExactlyOneReplyGuard free = new ExactlyOneReplyGuard(() -> {});
        free.begin(null);
        free.setResult((Object) 7L);

        guard.begin(null);
        guard.setResult(free);
        long expected = guard.resultHash();
        guard.begin(null);
        guard.setResult(table);
        guard.integer(7); // The recorded reply is passed on to the client.
        assertEquals(expected, guard.alternateHash());
    }

    @Test
    void alternateHashEqualsTheResultHashOfTheOtherStateMachineStyle() {
        for (boolean heard : new boolean[] {false, true}) {
            assertSame(reply -> reply.integer(7), 7L, heard);
            assertSame(reply -> reply.integer(7), 7, heard);
            assertSame(reply -> reply.text("zürich"), "zürich", heard);
            assertSame(reply -> reply.bulk(new byte[] {1, 2}), new byte[] {1, 2}, heard);
            assertSame(Reply::ok, null, heard);
            assertSame(reply -> reply.decimal(1.5), 1.5, heard);
            assertSame(reply -> reply.bool(true), true, heard);
            assertSame(
                    reply -> {
                        reply.array(2);
                        reply.text("a");
                        reply.integer(1);
                    },
                    List.of("a", 1),
                    heard);
        }
        guard.begin(null);
        guard.replace("ERR no");
        assertEquals(guard.resultHash(), guard.alternateHash(), "an error is the same in both");
    }

    @Test
    void nestedAggregatesFormOneCompleteReply() {
        assertEquals(
                "*2 %1 $a :1 ~2 :1 :2",
                written(reply -> {
                    reply.array(2);
                    reply.map(1);
                    reply.text("a");
                    reply.integer(1);
                    reply.set(2);
                    reply.integer(1);
                    reply.integer(2);
                }));
    }

    @Test
    void pairMarkerDoesNotCountAsAnElement() {
        assertEquals("*4 :1 :2 :3 :4", written(reply -> {
            reply.pairs(2);
            for (int i = 1; i < 4; i += 2) {
                reply.pair();
                reply.integer(i);
                reply.integer(i + 1);
            }
        }));
        assertEquals(WRONG, written(reply -> {
            reply.pairs(1);
            reply.pair();
            reply.integer(1);
        }));
    }

    @Test
    void emptyAggregateIsACompleteReply() {
        assertEquals("*0", written(reply -> reply.array(0)));
    }

    @Test
    void incompleteAggregateBecomesAnError() {
        assertEquals(WRONG, written(reply -> {
            reply.array(2);
            reply.integer(1);
        }));
    }

    @Test
    void replyThatMustBeCompleteBecomesAnErrorIfItsReceiverTruncatesIt() {
        TextReplySink text = new TextReplySink(true);
        ReplySink cutting = (ReplySink) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplySink.class},
                (sink, method, arguments) ->
                        method.getName().equals("isLastCut") ? true : method.invoke(text, arguments));
        guard.run(cutting, reply -> reply.integer(1), "a test");
        assertTrue(guard.wasDelivered());
        guard.mustBeComplete(true);
        guard.run(cutting, reply -> reply.integer(2), "a test");
        assertFalse(guard.wasDelivered());
        assertTrue(text.text.toString().startsWith(":1 -NOREPLY"), text.text.toString());
    }

    @Test
    void secondReplyBecomesAnError() {
        assertEquals(WRONG, written(reply -> {
            reply.ok();
            reply.ok();
        }));
    }

    @Test
    void negativeSizeBecomesAnError() {
        assertEquals(WRONG, written(reply -> reply.array(-1)));
    }

    @Test
    void commandExceptionReplacesThePartialReply() {
        assertEquals("-ERR no", written(reply -> {
            reply.array(2);
            reply.integer(1);
            throw new CommandException("ERR no");
        }));
    }

    @Test
    void failingSinkClosesItsConnectionWithoutThrowingIntoApplicationCode() {
        boolean[] reachedTheEnd = new boolean[1];
        guard.begin(new TextReplySink(true) {
            @Override
            public void integer(long value) {
                throw new IllegalStateException("the buffer is gone");
            }
        });
        guard.array(2);
        guard.integer(1);
        guard.integer(2);
        reachedTheEnd[0] = true;
        guard.end("a test");
        assertTrue(reachedTheEnd[0]);
        assertEquals(1, closed.get());
    }

    @Test
    void replyWithoutAReceiverMayBeMalformed() {
        guard.begin(null);
        guard.array(7);
        guard.ok();
        guard.end("a test");
        assertEquals(0, closed.get());
    }

    @Test
    void commandContinuesIfItsReplyDoesNotFitIntoTheHeap() {
        ReplyCodec bytes = new ReplyCodec();
        ReplySink full = (ReplySink) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplySink.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("bulk")) {
                        throw new OutOfMemoryError();
                    }
                    return method.invoke(bytes, arguments);
                });
        Consumer<Reply> respond = reply -> {
            reply.array(3);
            reply.integer(1);
            reply.text("long");
            reply.integer(2);
        };
        ExactlyOneReplyGuard own = ExactlyOneReplyGuard.ofConnection(() -> fail("closed"));
        own.run(full, Reply::ok, "a test");
        own.run(full, respond, "a test");
        written(respond);
        assertEquals(guard.resultHash(), own.resultHash());
        own.run(full, Reply::ok, "a test");
        assertEquals(
                List.of(false, true, false),
                bytes.take().stream()
                        .map(reply -> ReplyCodec.isError(reply, "NOREPLY"))
                        .toList());

        // A session stores the reply that this guard writes, so the reply must be the same on all nodes and the error
        // is not caught.
        guard.begin(full);
        assertThrows(OutOfMemoryError.class, () -> respond.accept(guard));
    }
}

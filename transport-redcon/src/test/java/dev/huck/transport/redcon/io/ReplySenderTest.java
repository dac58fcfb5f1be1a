package dev.huck.transport.redcon.io;

import static dev.huck.transport.redcon.io.ReplySender.MIN_REPLIES_BETWEEN_READS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ReplySenderTest {
    private final EventLoopGroup group = IoThreads.open().group();
    private final EventLoop loop = group.next();
    private final StringBuilder events = new StringBuilder();
    private ReplySender sender;

    @BeforeEach
    void open() throws Exception {
        sender = loop.submit(() -> ReplySender.of(loop)).get();
    }

    @AfterEach
    void close() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /**
     * Returns an "s" for each client that gets its replies, and a "t" when a task runs that the loop was given
     * meanwhile.
     */
    private String send(int clients, int repliesEach) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(clients);
        Runnable send = () -> {
            events.append('s');
            loop.execute(() -> {
                events.append('t');
                done.countDown();
            });
        };
        loop.execute(() -> {
            for (int i = 0; i < clients; i++) {
                sender.add(send, () -> {}, repliesEach);
            }
        });
        done.await();
        return events.toString();
    }

    @Test
    void fewRepliesAreSentInOneGo() throws InterruptedException {
        assertEquals("sssssttttt", send(5, 1));
    }

    @Test
    void loopDoesItsOtherWorkOnceManyRepliesAndHalfOfTheClientsAreServed() throws InterruptedException {
        assertEquals("ssssttttssttsstt", send(8, MIN_REPLIES_BETWEEN_READS / 2));
    }

    @Test
    void failedSendDoesNotHoldUpTheOtherClients() throws InterruptedException {
        sender.add(
                () -> {
                    throw new IllegalStateException("expected by the test");
                },
                () -> {},
                1);
        assertEquals("st", send(1, 1));
    }

    @Test
    void repliesAreDiscardedOnceTheLoopHasEnded() {
        close();
        for (int i = 0; i < 2; i++) {
            sender.add(() -> events.append('s'), () -> events.append('d'), 1);
        }
        assertEquals("dd", events.toString());
    }
}

package dev.huck.raft.core.proposals;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.core.env.Mailbox;
import dev.huck.raft.core.host.ThreadStage;
import dev.huck.raft.core.service.Operation;
import dev.huck.raft.core.testing.MemoryDisk;
import dev.huck.raft.core.testing.Shell;
import dev.huck.raft.core.testing.StepStage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PatienceTest {
    private final List<Operation> made = new ArrayList<>();
    private final StepStage stage = new StepStage();
    private int taken;
    private final Mailbox<Object> mailbox = new Mailbox<>(stage, 10, items -> taken += items.size());
    private final Patience patience = new Patience(mailbox);
    private Shell shell;

    @BeforeEach
    void open() throws IOException {
        shell = new Shell(new MemoryDisk(), null, null, made::addAll);
    }

    private List<Operation> writes(int count) {
        made.clear();
        for (int i = 0; i < count; i++) {
            shell.connect().send("add 1");
        }
        assertEquals(count, made.size());
        return List.copyOf(made);
    }

    private List<Operation> read(Consistency consistency) {
        made.clear();
        shell.connect().read(consistency, "get");
        assertEquals(1, made.size());
        return List.copyOf(made);
    }

    /** Returns how many submitted lists of requests the event loop has taken from its mailbox. */
    private int taken() {
        stage.run();
        return taken;
    }

    @Test
    void theLoopIsLeftAloneUntilAsManyHaveComeAsItWaitsFor() {
        patience.allow(2, 0);
        patience.submit(writes(2));
        assertEquals(0, taken());
        patience.submit(writes(1));
        assertEquals(2, taken());
    }

    @Test
    void aFewLongCommandsFillAnEntryToo() {
        patience.allow(2, 0);
        made.clear();
        shell.connect().send("add " + "1".repeat(4_000));
        patience.submit(List.copyOf(made));
        assertEquals(1, taken());
    }

    @Test
    void whatTheLoopHasTakenNoLongerCounts() {
        patience.allow(2, 0);
        List<Operation> two = writes(2);
        patience.submit(two);
        patience.taken(two);
        patience.submit(writes(2));
        assertEquals(0, taken());
    }

    @Test
    void aReadDoesNotWaitForWhatAWriteWaitsFor() {
        patience.allow(2, 0);
        patience.submit(read(Consistency.HIGH));
        assertEquals(1, taken());
    }

    @Test
    void aReadThatNeedsNoRoundThroughTheClusterWaitsForNothing() {
        patience.allow(2, 2);
        patience.submit(read(Consistency.HIGH));
        assertEquals(0, taken());
        patience.submit(read(Consistency.MEDIUM));
        assertEquals(2, taken());
    }

    /**
     * A client that submits while the event loop lowers the limit may still see the old limit; the loop must then see
     * the request.
     */
    @Test
    void nothingIsForgottenThatComesAsPatienceEnds() throws Exception {
        List<Operation> operation = writes(1);
        Semaphore found = new Semaphore(0);
        ThreadStage thread = new ThreadStage("loop", failure -> {});
        List<Patience> own = new ArrayList<>();
        Mailbox<Object> racing = new Mailbox<>(thread, 10, items -> {
            if (items.contains(operation)) {
                own.get(0).taken(operation);
                found.release();
            }
            own.get(0).allow(0, 0);
        });
        own.add(new Patience(racing));
        int rounds = 20_000;
        CyclicBarrier both = new CyclicBarrier(2);
        Thread client = new Thread(() -> {
            for (int i = 0; i < rounds; i++) {
                meet(both);
                own.get(0).submit(operation);
            }
        });
        client.setDaemon(true);
        client.start();
        for (int i = 0; i < rounds; i++) {
            own.get(0).allow(1, 1);
            meet(both);
            racing.post("committed");
            assertTrue(found.tryAcquire(10, TimeUnit.SECONDS), "operation " + i + " was left behind");
        }
        thread.close();
        assertTrue(thread.awaitEnd(Duration.ofSeconds(10)));
    }

    private static void meet(CyclicBarrier barrier) {
        try {
            barrier.await();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}

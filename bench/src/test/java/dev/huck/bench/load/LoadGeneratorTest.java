package dev.huck.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.bench.load.protocol.ErrorReplyCounter;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.load.protocol.LoadProtocol;
import dev.huck.bench.load.protocol.ProtocolReplyCounter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class LoadGeneratorTest {
    private static final long STALL_MILLIS = 600;

    /** A run lasts longer than the pauses of a busy host. */
    private static final double SECONDS = 1.5;

    @Test
    void mixedLoadReadsTheKeysItWroteAndGetsNoErrors() throws IOException {
        try (FakeRespServer server = new FakeRespServer()) {
            LoadResult result = run(new LoadSpec(
                    List.of(server.address()), 3, 4, LoadOperationMix.MIXED, 100, 50, true, 0.05, SECONDS, 0, null));
            assertTrue(result.perSecond() > 0);
            assertTrue(result.latency().p50() > 0);
            assertTrue(server.sets.get() > 50, "more than the keys that were set at first");
            assertEquals(0, server.misses.get());
            assertEquals(0, result.errors());
            assertEquals(0, result.unanswered());
        }
    }

    @Test
    void runForEachKeyWritesEveryKeyOnceInShuffledOrder() throws IOException {
        List<String> keys = new CopyOnWriteArrayList<>();
        try (FakeRespServer server = new FakeRespServer() {
            @Override
            String reply(List<String> command) {
                keys.add(command.get(1));
                return super.reply(command);
            }
        }) {
            LoadSpec load =
                    new LoadSpec(List.of(server.address()), 1, 16, LoadOperationMix.SET, 1, 1000, false, 0, 1, 0, null);
            LoadGenerator.runForEachKey(load, new ResourceMonitor(List.of(), List.of()));
        }
        List<String> sorted =
                IntStream.range(0, 1000).mapToObj("key:1:%012d"::formatted).toList();
        assertNotEquals(sorted, keys);
        assertEquals(sorted, keys.stream().sorted().toList());
    }

    @Test
    void writesCountAsAnsweredOnlyWithTheirWaitAof() throws IOException {
        LoadProtocol protocol = LoadOperationMix.SET_WAITAOF.protocol(1, 2, () -> 7);
        ByteBuffer out = ByteBuffer.allocate(2 * protocol.maxRequestBytes());
        protocol.writeNextRequest(out);
        protocol.writeNextRequest(out);
        String sent = new String(out.array(), 0, out.position(), US_ASCII);
        assertTrue(sent.matches("(?s).*SET.*SET.*WAITAOF[^W]*"), sent);
        ProtocolReplyCounter replies = protocol.newReplyCounter(new ErrorReplyCounter());
        assertEquals(0, replies.count(US_ASCII.encode("+OK\r\n+OK\r\n")));
        assertEquals(2, replies.count(US_ASCII.encode("*2\r\n:1\r\n:1\r\n")));
    }

    @Test
    void openLoopLatencyIncludesOperationsScheduledDuringAServerStall() throws IOException {
        AtomicBoolean stalled = new AtomicBoolean();
        try (FakeRespServer server = new FakeRespServer() {
            @Override
            String reply(List<String> command) {
                if (sets.get() == 20 && !stalled.getAndSet(true)) {
                    long until = System.nanoTime() + STALL_MILLIS * 1_000_000;
                    while (System.nanoTime() < until) {
                        LockSupport.parkNanos(until - System.nanoTime());
                    }
                }
                return super.reply(command);
            }
        }) {
            // Only one operation is in flight during the stall. But 120 of the 600 operations are scheduled in the
            // stall's first half, and their waiting time must count.
            LoadResult result = run(new LoadSpec(
                    List.of(server.address()), 1, 1, LoadOperationMix.SET, 1, 1, false, 0, SECONDS, 400, null));
            assertTrue(stalled.get());
            assertTrue(result.latency().p90() > STALL_MILLIS * 1_000 / 2, () -> "p90: " + result.latency());
        }
    }

    @Test
    void clientsThatShareAConnectionDoNotWaitForEachOther() throws IOException {
        AtomicInteger puts = new AtomicInteger();
        try (FakeRespServer server = new FakeRespServer() {
            @Override
            String reply(List<String> command) {
                // The first reply is withheld until the other client has written a few times.
                return switch (puts.incrementAndGet()) {
                    case 1 -> "";
                    case 5 -> "+OK\r\n+OK\r\n";
                    default -> "+OK\r\n";
                };
            }
        }) {
            LoadResult result = run(new LoadSpec(
                    List.of(server.address()), 1, 2, LoadOperationMix.KEY_PUT, 10, 10, false, 0, SECONDS, 0, null));
            assertTrue(puts.get() > 5, () -> puts + " puts");
            assertEquals(0, result.unanswered());
        }
    }

    @Test
    void errorRepliesFailTheRunWithTheServersMessage() throws IOException {
        try (FakeRespServer server = new FakeRespServer() {
            @Override
            String reply(List<String> command) {
                return "-TRY 127.0.0.1:7481\r\n";
            }
        }) {
            LoadSpec load =
                    new LoadSpec(List.of(server.address()), 2, 16, LoadOperationMix.SET, 10, 10, false, 0, 5, 0, null);
            IOException failure = assertThrows(IOException.class, () -> run(load));
            assertTrue(failure.getMessage().contains("TRY 127.0.0.1:7481"), failure::getMessage);
        }
    }

    private static LoadResult run(LoadSpec load) throws IOException {
        return LoadGenerator.run(load, new ResourceMonitor(List.of(), List.of()));
    }
}

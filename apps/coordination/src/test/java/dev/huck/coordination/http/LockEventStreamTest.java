package dev.huck.coordination.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Stream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lock's event stream with a manual clock and with renewal replies that the test controls. */
class LockEventStreamTest {
    private static final Result RENEWED = new Result.Int(LocksHttpResource.TTL_SECONDS);
    private static final Result NO_LEADER = new Result.Error("CLUSTERDOWN no leader");

    private final Queue<CompletableFuture<Result>> renewals = new ArrayDeque<>();
    /** The events sent to the client, each with the second in which it was sent. */
    private final List<String> events = new ArrayList<>();

    private long second;
    private final LockEventStream lock = new LockEventStream(
            new FakeClient(), new FakeClient(), () -> TimeUnit.SECONDS.toNanos(second), "/a", "id", 0, new HashSet<>());

    @BeforeEach
    void open() {
        lock.opened(new RecordingStream());
    }

    private void grant() {
        lock.onAcquireAnswer(Answer.of(new Result.Int(7)));
    }

    private void passUntil(long end) {
        while (second < end) {
            second++;
            lock.tick();
        }
    }

    private void answerAt(long when, Result result) {
        passUntil(when);
        renewals.remove().complete(result);
    }

    @Test
    void pingIsSentEveryFiveSeconds() {
        grant();
        answerAt(5, RENEWED);
        answerAt(10, RENEWED);
        assertEquals(List.of("granted 0", "ping 5", "ping 10"), events);
    }

    /**
     * The lease may expire at second 20, but after a ping at second 11 the client would trust the lock until second 21.
     */
    @Test
    void renewalAnsweredLateIsRepeatedBeforeThePing() {
        grant();
        answerAt(11, RENEWED);
        answerAt(12, RENEWED);
        assertEquals(List.of("granted 0", "ping 12"), events);
    }

    @Test
    void grantIsReportedOnlyAfterRecentRenewal() {
        passUntil(3);
        grant();
        answerAt(4, RENEWED);
        assertEquals(List.of("granted 4"), events);
    }

    @Test
    void grantForExpiredSessionIsNotReportedToClient() {
        second = 20; // Simulates a pause of the node.
        grant();
        answerAt(20, new Result.Error("ENDED the session has ended"));
        assertEquals(List.of("lost 20"), events);
    }

    @Test
    void failedRenewalIsRetried() {
        grant();
        answerAt(8, NO_LEADER);
        answerAt(11, NO_LEADER);
        answerAt(12, RENEWED);
        passUntil(16);
        assertEquals(List.of("granted 0", "ping 12"), events);
    }

    @Test
    void lockIsReportedLostBeforeUnrenewedLeaseExpires() {
        grant();
        passUntil(20);
        answerAt(20, RENEWED);
        assertEquals(List.of("granted 0", "lost 13"), events);
    }

    private final class FakeClient implements Client {
        @Override
        public CompletionStage<Result> send(Command command) {
            CompletableFuture<Result> reply = new CompletableFuture<>();
            renewals.add(reply);
            return reply;
        }

        @Override
        public CompletionStage<Result> send(ReadOptions options, Command command) {
            return send(command);
        }

        @Override
        public long lastIndex() {
            return 0;
        }

        @Override
        public void close() {}
    }

    private final class RecordingStream implements Stream {
        @Override
        public void write(ByteBuffer bytes) {
            String text = StandardCharsets.UTF_8.decode(bytes).toString();
            events.add(text.substring("event: ".length(), text.indexOf('\n')) + " " + second);
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {}
    }
}

package dev.huck.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Feed;
import dev.huck.raft.api.FeedEvent;
import dev.huck.raft.api.FeedPositionException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.cluster.TestGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Reads the feed of real nodes, embedded and through {@link HuckClient}. */
class FeedTest {
    private final List<Client> clients = new ArrayList<>();
    private TestCluster cluster;

    @AfterEach
    void close() {
        clients.forEach(Client::close);
        cluster.close();
    }

    private void start(int nodes) {
        cluster = TestCluster.of(nodes, NumberEmitter::machine).start();
    }

    private Client remote(String group) {
        HuckClient client = HuckClient.builder()
                .seed(cluster.node(0).address())
                .group(group)
                .build();
        clients.add(client);
        return client;
    }

    private static List<Long> numbers(List<FeedEvent<byte[]>> events) {
        return events.stream()
                .map(event -> Long.valueOf(new String(event.value(), UTF_8)))
                .toList();
    }

    private static void assertRefused(String text, Executable action) {
        String error = assertThrows(CommandException.class, action).getMessage();
        assertTrue(error.contains(text), error);
    }

    private static final class Collector implements Flow.Subscriber<FeedEvent<byte[]>> {
        final List<FeedEvent<byte[]>> events = new CopyOnWriteArrayList<>();
        final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        final CompletableFuture<Throwable> error = new CompletableFuture<>();
        volatile Thread thread;

        Collector(Client client, long demand) {
            client.feed().publisher(0).subscribe(this);
            subscription.join().request(demand);
        }

        void awaitNumbersUpTo(long last) {
            await().atMost(60, SECONDS).until(() -> events.size() >= last || error.isDone());
            assertEquals(
                    LongStream.rangeClosed(1, last).boxed().toList(), numbers(events), () -> "" + error.getNow(null));
        }

        @Override
        public void onSubscribe(Flow.Subscription given) {
            thread = Thread.currentThread();
            subscription.complete(given);
        }

        @Override
        public void onNext(FeedEvent<byte[]> event) {
            events.add(event);
        }

        @Override
        public void onError(Throwable failure) {
            error.complete(failure);
        }

        @Override
        public void onComplete() {
            error.complete(new AssertionError("a feed has no end"));
        }
    }

    @Test
    void waitingReadDoesNotDelayTheWriteThatEndsIt() throws Exception {
        start(1);
        for (Client client : List.of(cluster.node(0).client(), remote("default"))) {
            long latest = client.feed().latest();
            assertEquals(List.of(), client.feed().read(latest, 10, Duration.ofMillis(1)));
            CompletableFuture<Result> read =
                    client.send("raft", "feed", "read", latest, "block", 0).toCompletableFuture();
            client.send("emit", 1).toCompletableFuture().get(20, SECONDS).orThrow();
            assertEquals(2, ((Result.Array) read.get(20, SECONDS)).elements().size());
        }
    }

    @Test
    void publisherSendsOnlyWhatIsRequestedAndEndsItsThread() throws Exception {
        start(1);
        Client client = cluster.node(0).client();
        cluster.send("emit", 10);
        Collector slow = new Collector(client, 3);
        await().until(() -> slow.events.size() >= 3 && slow.thread.getState() == Thread.State.WAITING);
        slow.awaitNumbersUpTo(3);
        slow.subscription.join().request(Long.MAX_VALUE);
        slow.subscription.join().request(Long.MAX_VALUE);
        slow.awaitNumbersUpTo(10);
        slow.subscription.join().cancel();
        slow.thread.join();
        assertFalse(slow.error.isDone());

        assertInstanceOf(IllegalArgumentException.class, new Collector(client, 0).error.get());
        for (Client closing : List.of(client, remote("default"))) {
            Collector waiting = new Collector(closing, 100);
            waiting.awaitNumbersUpTo(10);
            closing.close();
            assertInstanceOf(HuckException.Stopped.class, waiting.error.get(20, SECONDS));
        }
    }

    @Test
    void feedKeepsWhatANamedConsumerLacksAndThenRefusesWrites() throws Exception {
        start(1);
        Feed<byte[]> feed = remote("default").feed();
        feed.retain(1_024);
        feed.commit("relay", 0);
        cluster.send("emit", 10).orThrow();
        await().until(() -> cluster.send("raft", "health").toString().contains("the consumer 'relay' has not read"));
        assertEquals(99, cluster.send("emit", 89).asLong());
        cluster.node(0).snapshot().toCompletableFuture().get();
        cluster.kill(0);
        cluster.restart(0);
        assertRefused("FEEDFULL 'emit'", () -> cluster.send("emit", 1).orThrow());

        List<FeedEvent<byte[]>> kept = feed.read(0, 1_000, Duration.ZERO);
        assertEquals(LongStream.rangeClosed(1, 99).boxed().toList(), numbers(kept));
        feed.commit("relay", kept.get(97).position());
        assertEquals(150, cluster.send("emit", 51).asLong());
        assertRefused("RAFT FEED FORGET", () -> cluster.send("emit", 1).orThrow());
        feed.forget("relay");
        feed.commit("late", 0);
        assertEquals(250, cluster.send("emit", 100).asLong());
        assertEquals(251, cluster.send("emit", 1).asLong());
    }

    @Test
    void consumerThatIsTooLateIsToldAndCanSkip() throws Exception {
        start(1);
        Feed<byte[]> feed = remote("default").feed();
        feed.retain(1_024);
        cluster.send("emit", 99);
        FeedPositionException late =
                assertThrows(FeedPositionException.class, () -> feed.consume("relay", events -> {}));
        assertFalse(late.isUndone());
        assertEquals(feed.earliest(), late.resumeAfter());
        assertTrue(cluster.node(0).machineMeasurements().toCompletableFuture().get().stream()
                .anyMatch(metric -> metric.name().equals("huck_feed_consumer_trimmed")
                        && metric.samples().get(0).value() == 1));

        feed.commit("relay", late.resumeAfter());
        assertThrows(
                IOException.class,
                () -> feed.consume("relay", events -> {
                    assertEquals(85, numbers(events).get(0));
                    throw new IOException("the other system is down");
                }));
        assertEquals(late.resumeAfter(), feed.position("relay"), "a failed batch is not committed");
        feed.forget("relay");
        assertEquals(0, feed.position("relay"));
    }

    @Test
    void badArgumentsAndMissingRightsAreRefused() throws InterruptedException {
        cluster = TestCluster.of(1, NumberEmitter::machine).start();
        Feed<byte[]> feed = cluster.client().feed();
        assertRefused("a position is", () -> feed.read(-1, 1, Duration.ZERO));
        assertRefused("at least 1", () -> feed.read(0, 0, Duration.ZERO));
        assertRefused("name must have", () -> feed.commit("", 0));
        assertRefused("number of bytes", () -> feed.retain(Long.MAX_VALUE));
        cluster.send("acl", "setuser", "shop", "on", ">secret", "~shop:*", "+@all")
                .orThrow();
        try (HuckClient shop =
                HuckClient.connect("redis://shop:secret@" + cluster.node(0).address())) {
            assertRefused("NOPERM", () -> shop.feed().read(0, 1, Duration.ZERO));
            cluster.send("acl", "setuser", "shop", "%W~*").orThrow();
            assertRefused("NOPERM", () -> shop.feed().read(0, 1, Duration.ZERO));
            cluster.send("acl", "setuser", "shop", "resetkeys", "%R~*").orThrow();
            assertEquals(List.of(), shop.feed().read(0, 1, Duration.ZERO));
            assertEquals(0, shop.feed().position("relay"));
            assertRefused("NOPERM", () -> shop.feed().commit("relay", 0));
        }
    }

    @Test
    @Tag("ci")
    void subscriberAndRelayContinueOverLeaderChangesAndRestarts() throws Exception {
        List<Long> relayed = new CopyOnWriteArrayList<>();
        cluster = TestCluster.of(3, NumberEmitter::machine)
                .whileLeader(
                        "default",
                        group -> (client, term) ->
                                client.feed().consume("relay", events -> relayed.addAll(numbers(events))))
                .start();
        Collector collector = new Collector(remote("default"), Long.MAX_VALUE);
        Feed<byte[]> feed = cluster.client().feed();
        for (int round = 0; round < 3; round++) {
            collector.awaitNumbersUpTo(cluster.send("emit", 1_500).asLong());
            await().atMost(60, SECONDS).until(() -> feed.position("relay") == feed.latest());
            cluster.node(cluster.leader()).snapshot().toCompletableFuture().get();
            cluster.restart(cluster.killLeader());
        }
        assertEquals(numbers(collector.events), relayed);
        for (int node = 0; node < 3; node++) {
            new Collector(cluster.node(node).client(), Long.MAX_VALUE).awaitNumbersUpTo(4_500);
        }
    }

    @Test
    @Tag("ci")
    void subscribersFollowAGroupThatMoves() throws Exception {
        start(2);
        TestGroup group = cluster.createGroup("orders", "default", 0);
        List<Collector> collectors = Stream.of(
                        remote("orders"), cluster.node(0).groups().client("orders"))
                .map(client -> new Collector(client, Long.MAX_VALUE))
                .toList();
        for (int node : new int[] {1, 0}) {
            group.send("emit", 10);
            cluster.node(0)
                    .groups()
                    .place("orders", List.of(cluster.node(node).address()))
                    .toCompletableFuture()
                    .get();
            long last = group.send("emit", 10).asLong();
            collectors.forEach(each -> each.awaitNumbersUpTo(last));
        }
        assertEquals(0, cluster.client().feed().latest(), "each group has its own feed");
    }

    @Test
    void restoredClusterUsesNewPositionsAndTellsAConsumerThatIsAhead(@TempDir Path folder) throws Exception {
        start(1);
        cluster.send("emit", 1);
        cluster.node(0).snapshot().toCompletableFuture().get();
        Path backup = folder.resolve("backup");
        try (Stream<Path> files = Files.list(cluster.directory(0).resolve("snapshots"))) {
            Files.copy(files.max(Path::compareTo).orElseThrow(), backup);
        }
        cluster.send("emit", 1);
        List<FeedEvent<byte[]>> before = cluster.client().feed().read(0, 10, Duration.ZERO);
        long kept = before.get(0).position();
        long undone = before.get(1).position();
        cluster.close();

        cluster = TestCluster.of(1, NumberEmitter::machine)
                .options(options -> options.restore(backup))
                .start();
        cluster.send("emit", 1);
        Feed<byte[]> feed = cluster.client().feed();
        FeedPositionException ahead =
                assertThrows(FeedPositionException.class, () -> feed.read(undone, 10, Duration.ZERO));
        assertTrue(ahead.isUndone());
        assertEquals(kept, ahead.resumeAfter());
        FeedEvent<byte[]> next = feed.read(kept, 10, Duration.ZERO).get(0);
        assertEquals(kept, next.previous());
        assertTrue(next.position() > undone);
    }

    @Test
    @Tag("ci")
    void programThatChangesOnlyItsEventsIsRefused() {
        start(1);
        cluster.send("emit", 1);
        Throwable refusal = assertThrows(Throwable.class, () -> cluster.upgrade(() -> NumberEmitter.withPrefix("0")));
        assertTrue(refusal.getMessage().contains("emit"), refusal::toString);
    }
}

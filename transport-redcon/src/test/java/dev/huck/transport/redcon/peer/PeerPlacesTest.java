package dev.huck.transport.redcon.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.Lane;
import dev.huck.transport.redcon.Served;
import dev.huck.transport.redcon.io.IoThreads;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests links to a peer whose host name resolves to several addresses, to none yet, or to an outdated address. */
@Timeout(60)
class PeerPlacesTest {

    /** This happens when the JVM or a name server still caches a pod's old address. */
    @Test
    void aPeerWhoseNameLeadsNowhereIsReachedWhereItSpeaksFrom() throws Exception {
        try (Served moved = at("127.0.0.2");
                Served other = at("127.0.0.1")) {
            String name = "moved.invalid:" + port(moved);
            other.engine.sender = name;
            other.transport.send(name, Lane.CONTROL, bytes("lost"));
            moved.transport.send(other.transport.address(), Lane.CONTROL, bytes("here I am"));
            await().until(() -> {
                other.transport.send(name, Lane.CONTROL, bytes("found"));
                return !moved.engine.frames.isEmpty();
            });
        }
    }

    /** A pod's old address may now belong to another pod, which accepts the connection but discards the frames. */
    @Test
    void whoIsFoundToBeAnotherNodeIsTriedLast() throws Exception {
        IoThreads threads = IoThreads.open();
        try (Served wrong = at("127.0.0.2");
                Served right = new Served(Served.options().address("127.0.0.3:" + port(wrong)), true)) {
            wrong.engine.stranger = true;
            Resolver resolver = new Resolver(host -> addresses("127.0.0.2", "127.0.0.3"));
            PeerLink link = new PeerLink(
                    "peer:" + port(wrong),
                    threads.group().next(),
                    threads.client(),
                    null,
                    resolver,
                    TimeUnit.MILLISECONDS.toNanos(1500),
                    true,
                    Way.PLAIN,
                    () -> {});
            await().atMost(30, TimeUnit.SECONDS).until(() -> {
                link.send(Lane.CONTROL, Frame.of(bytes("x")));
                return !right.engine.frames.isEmpty();
            });
            assertTrue(!wrong.engine.frames.isEmpty(), "the first address was not tried first");
            resolver.close();
        } finally {
            threads.group().shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void anAddressIsAllThePlacesThatItsNameStandsFor() throws Exception {
        try (Served served = at("127.0.0.1")) {
            assertEquals(List.of("127.0.0.9:7"), places(served, "127.0.0.9:7"));
            assertEquals(List.of("[::1]:7"), places(served, "[::1]:7"));
            assertTrue(places(served, "localhost:7").contains("127.0.0.1:7"));
            assertEquals(List.of(), places(served, "nobody.invalid:7"), "an unresolvable name is not an error");
            assertEquals(List.of("nonsense"), places(served, "nonsense"), "an invalid address is reported only when it is used");
        }
    }

    private static List<String> places(Served served, String address) throws Exception {
        return served.transport.places(address).toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    /**
     * The addresses that the connector has tried, in order, each with the promise that decides the attempt's outcome.
     */
    private final Map<InetSocketAddress, ChannelPromise> tried = new LinkedHashMap<>();

    private final List<String> outcome = new ArrayList<>();
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final Search search = new Search(
            clock.eventLoop(),
            this::attempt,
            channel -> outcome.add("found"),
            reason -> outcome.add("failed: " + reason));

    private ChannelFuture attempt(InetSocketAddress place) {
        ChannelPromise promise = new EmbeddedChannel().newPromise();
        tried.put(place, promise);
        return promise;
    }

    @Test
    void aHostThatAnswersNothingHoldsUpNobody() throws Exception {
        clock.freezeTime();
        search.among(List.of(place(1), place(2), place(3)), "?");
        assertEquals(List.of(place(1)), List.copyOf(tried.keySet()));
        pass(249);
        assertEquals(1, tried.size(), "the second attempt must wait for the delay");
        pass(1);
        assertEquals(List.of(place(1), place(2)), List.copyOf(tried.keySet()));
        tried.get(place(2)).setSuccess();
        assertEquals(List.of("found"), outcome);
        assertTrue(!tried.get(place(1)).channel().isOpen(), "the losing attempt must be closed");
        pass(1000);
        assertEquals(2, tried.size());
    }

    @Test
    void aPlaceThatRefusesMakesWayAtOnceAndTheFirstReasonIsTold() throws Exception {
        search.among(List.of(place(1), place(2)), "?");
        tried.get(place(1)).setFailure(new ConnectException("refused"));
        tried.get(place(2)).setFailure(new ConnectException("no route"));
        assertEquals(List.of("failed: refused"), outcome);
    }

    @Test
    void whoSpeaksMeanwhileIsTriedAtOnceAndOnlyOnce() throws Exception {
        search.among(List.of(place(1)), "?");
        search.also(place(2));
        search.also(place(2));
        assertEquals(List.of(place(1), place(2)), List.copyOf(tried.keySet()));
        tried.get(place(1)).setFailure(new ConnectException("refused"));
        assertEquals(List.of(), outcome, "the other may still answer");
        tried.get(place(2)).setSuccess();
        assertEquals(List.of("found"), outcome);
    }

    @Test
    void aNameThatTakesLongToLookUpHoldsUpNobodyWhoWasHeard() throws Exception {
        clock.freezeTime();
        search.begin(place(2));
        assertEquals(0, tried.size());
        pass(250);
        tried.get(place(2)).setFailure(new ConnectException("refused"));
        assertEquals(List.of(), outcome, "the name is still looked up");
        search.among(List.of(), "not known");
        assertEquals(List.of("failed: refused"), outcome);
    }

    private void pass(long millis) {
        clock.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        clock.runScheduledPendingTasks();
    }

    private static InetSocketAddress place(int number) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByName("127.0.0." + number), 7481);
    }

    private static InetAddress[] addresses(String... literals) throws UnknownHostException {
        InetAddress[] addresses = new InetAddress[literals.length];
        for (int i = 0; i < literals.length; i++) {
            addresses[i] = InetAddress.getByName(literals[i]);
        }
        return addresses;
    }

    private static Served at(String host) throws IOException {
        return new Served(Served.options().address(host + ":0"), true);
    }

    private static int port(Served served) {
        return Resolver.parse(served.transport.address()).port();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(US_ASCII);
    }
}

package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.coordination.CoordinationClient;
import dev.huck.json.Machines;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Every kind of call ends at its timeout. Without that, each would take five seconds or longer. */
@Timeout(60)
@Tag("ci")
class ClientTimeoutTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration LATEST_END = Duration.ofMillis(2_800);

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(2, () -> Machines.of(Counter.class, new Count()))
            .options(options ->
                    options.electionTimeoutMin(Duration.ofSeconds(10)).electionTimeoutMax(Duration.ofSeconds(20)));

    private final Map<String, Executable> calls = new LinkedHashMap<>();

    public interface Counter {
        @Write
        long add();

        @Write
        CompletionStage<Long> addLater();

        @Read
        long count();
    }

    public static final class Count implements Counter {
        private long count;

        @Override
        public long add() {
            return ++count;
        }

        @Override
        public CompletionStage<Long> addLater() {
            return CompletableFuture.completedFuture(++count);
        }

        @Override
        public long count() {
            return count;
        }
    }

    private void addProxyCalls(String name, Client client) {
        client.as(Counter.class).add(); // The first call connects, and loads classes.
        Counter opened = client.as(Counter.class, TIMEOUT);
        opened.add();
        calls.put(name + " write", opened::add);
        calls.put(
                name + " asynchronous write",
                () -> opened.addLater().toCompletableFuture().join());
        calls.put(name + " read", client.as(Counter.class, TIMEOUT)::count);
        calls.put(name + " first write", client.as(Counter.class, TIMEOUT)::add);
    }

    private void addClientCalls(String name, HuckClient client) {
        ExactlyOnceClient once = client.exactlyOnce();
        calls.put(name + " call", () -> client.call("add"));
        for (int thread = 0; thread < 4; thread++) {
            calls.put(name + " session " + thread, () -> once.send("add").orThrow());
        }
    }

    private void assertAllCallsEndInTime() {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        calls.forEach((name, call) -> running.add(CompletableFuture.runAsync(
                () -> {
                    long start = System.nanoTime();
                    Throwable thrown = assertThrows(RuntimeException.class, call, name);
                    Duration taken = Duration.ofNanos(System.nanoTime() - start);
                    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    assertTrue(
                            cause instanceof HuckException || cause instanceof CommandException, name + ": " + cause);
                    assertTrue(taken.compareTo(TIMEOUT) >= 0 && taken.compareTo(LATEST_END) < 0, name + ": " + taken);
                },
                task -> new Thread(task).start())));
        running.forEach(CompletableFuture::join);
    }

    @Test
    void callsEndAtTheirTimeoutWithoutAQuorumAndAtAHungNode() throws Exception {
        int leader = cluster.leader();
        String address = cluster.node(leader).address();
        try (FaultInjectingProxy hung = new FaultInjectingProxy(address);
                Client embedded = cluster.node(leader).client();
                HuckClient patient = HuckClient.connect(address);
                HuckClient patientAtHung = HuckClient.connect(hung.address());
                HuckClient hasty =
                        HuckClient.builder().seed(address).timeout(TIMEOUT).build();
                HuckClient hastyAtHung = HuckClient.builder()
                        .seed(hung.address())
                        .timeout(TIMEOUT)
                        .build()) {
            addProxyCalls("embedded", embedded);
            addProxyCalls("remote", patient);
            addProxyCalls("hung", patientAtHung);
            addClientCalls("remote", hasty);
            addClientCalls("hung", hastyAtHung);
            hastyAtHung.call(Duration.ofSeconds(Long.MAX_VALUE), Command.of("count"));
            calls.put(
                    "coordination",
                    () -> new CoordinationClient(hastyAtHung)
                            .openSession("label", Duration.ofSeconds(10), state -> {}));
            hung.dropAllTraffic();
            cluster.kill(1 - leader);
            assertAllCallsEndInTime();
        } finally {
            cluster.kill(leader); // A graceful close would wait for a successor.
        }
    }
}

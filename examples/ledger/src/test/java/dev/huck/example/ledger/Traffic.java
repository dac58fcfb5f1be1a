package dev.huck.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** Customers who pay, hold and capture. Each order has its own amount, by which its postings are recognised. */
final class Traffic {
    private static final int CUSTOMERS = 3;

    /** Gives the load a steady rate, which leaves CPU time for nodes to start. */
    private static final long PAUSE_MILLIS = 100;

    /** For the amount of each finished order, the accounts that must have received it, in order. */
    final Map<Long, List<String>> expectedPayees = new ConcurrentHashMap<>();

    private final List<LedgerProcess> nodes;
    private final AtomicLong lastAmount = new AtomicLong();
    private final List<Future<?>> customers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean isPaused;

    Traffic(List<LedgerProcess> nodes) {
        this.nodes = nodes;
    }

    void resume() {
        isPaused = false;
        for (int i = 0; i < CUSTOMERS; i++) {
            customers.add(threads.submit(() -> {
                while (!isPaused) {
                    long amount = lastAmount.incrementAndGet();
                    expectedPayees.put(amount, order(amount));
                    Thread.sleep(PAUSE_MILLIS);
                }
                return null;
            }));
        }
    }

    /** Lets the customers finish their orders, and throws what they have thrown. */
    void pause() throws Exception {
        isPaused = true;
        for (Future<?> customer : customers) {
            customer.get();
        }
        customers.clear();
    }

    void awaitProgress() throws Exception {
        int wanted = expectedPayees.size() + 50;
        Await.until(
                "further orders",
                () -> expectedPayees.size() >= wanted || customers.stream().anyMatch(Future::isDone));
        if (customers.stream().anyMatch(Future::isDone)) {
            pause();
        }
    }

    void close() {
        threads.shutdownNow();
    }

    private List<String> order(long amount) throws Exception {
        String payee = "customer" + amount % 10;
        String payment = "{\"from\":\"bank\",\"to\":\"" + payee + "\",\"amount\":" + amount + "}";
        boolean isPayment = amount % 3 == 0;
        HttpResponse<String> response =
                postTwice(isPayment ? "/payments" : "/holds?seconds=2", "order-" + amount, payment);
        assertEquals(200, response.statusCode(), response.body());
        if (isPayment) {
            return List.of(payee);
        }
        boolean isCaptured = amount % 3 == 1
                && postTwice("/holds/" + response.body() + "/capture", "capture-" + amount, "")
                                .statusCode()
                        == 200;
        return List.of("(held)", isCaptured ? payee : "bank");
    }

    private HttpResponse<String> postTwice(String path, String key, String json) throws Exception {
        HttpResponse<String> first = post(path, key, json);
        assertTrue(first.statusCode() == 200 || first.body().startsWith("NOHOLD"), first.body());
        assertEquals(first.body(), post(path, key, json).body());
        return first;
    }

    /** Sends a request to random nodes until one of them knows its outcome. */
    HttpResponse<String> post(String path, String key, String json) throws Exception {
        return Await.value("a response to " + key, () -> {
            try {
                HttpResponse<String> response =
                        LedgerProcess.send(nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()))
                                .request(path)
                                .header("Idempotency-Key", key)
                                .header("Content-Type", "application/json")
                                .POST(HttpRequest.BodyPublishers.ofString(json)));
                return response.statusCode() == 503 ? null : response;
            } catch (IOException nodeIsDown) {
                return null;
            }
        });
    }
}

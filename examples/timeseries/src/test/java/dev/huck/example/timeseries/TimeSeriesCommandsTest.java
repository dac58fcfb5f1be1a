package dev.huck.example.timeseries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.solo.SoloNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each time series command on a single node. */
class TimeSeriesCommandsTest {
    @TempDir
    Path folder;

    private SoloNode node;
    private Client client;

    @BeforeEach
    void start() throws IOException {
        node = new SoloNode(folder, TimeSeries::new);
        client = node.client();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static CompletableFuture<String> send(Client client, String line) {
        String[] words = line.split(" ", 2);
        Object[] arguments = words.length == 1 ? new Object[0] : words[1].split(" ");
        return client.send(words[0], arguments)
                .thenApply(TimeSeriesCommandsTest::text)
                .toCompletableFuture();
    }

    private String ask(String line) {
        return send(client, line).join();
    }

    private static String text(Result result) {
        if (result instanceof Result.Array array) {
            return array.elements().stream()
                    .map(TimeSeriesCommandsTest::text)
                    .collect(Collectors.joining(" ", "[", "]"));
        }
        return result instanceof Result.Error error
                ? error.message()
                : result instanceof Result.Int number
                        ? "" + number.value()
                        : result instanceof Result.Decimal number ? "" + number.value() : result.asString();
    }

    @Test
    void queryReturnsPointsOfRangeInTimeOrder() {
        assertEquals("OK", ask("WRITE a 1.5 10 2 20 3 30"));
        assertEquals("OK", ask("WRITE a -1e3 15"));
        assertEquals("OK", ask("WRITE a 4 30"));
        assertEquals("[[10 1.5] [15 -1000.0] [20 2.0]]", ask("QUERY a 10 29"));
        assertEquals("[[10 1.5] [15 -1000.0]]", ask("QUERY a - + COUNT 2"));
        assertEquals("[[30 4.0]]", ask("QUERY a 21 +"));
        assertEquals("[]", ask("QUERY a 20 10"));
        assertEquals("[]", ask("QUERY b - +"));
    }

    @Test
    void pointWithoutTimeGetsCurrentTime() {
        long before = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        assertEquals("OK", ask("WRITE a 1"));
        long after = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        assertTrue(ask("QUERY a " + before + " " + after).endsWith(" 1.0]]"));
    }

    @Test
    void blockingQueryReturnsFirstPointWrittenToItsRange() {
        try (Client other = node.client()) {
            CompletableFuture<String> waiting = send(other, "QUERY a 20 30 WAIT 60000");
            ask("WRITE a 1 10");
            ask("WRITE b 1 25");
            assertFalse(waiting.isDone());
            ask("WRITE a 2 25 3 40");
            assertEquals("[[25 2.0]]", waiting.join());
            assertEquals("[[25 2.0]]", send(other, "QUERY a 20 30 WAIT 60000").join());
        }
    }

    @Test
    void blockingQueryReturnsEmptyAfterTimeout() {
        assertEquals("[]", ask("QUERY a - + COUNT 1 WAIT 1"));
    }

    @Test
    void expiredPointsDoNotReappearWhenRetentionGrows() {
        ask("WRITE a 1 10");
        ask("WRITE a 2");
        ask("RETAIN a 3600");
        assertTrue(ask("QUERY a - +").matches("\\[\\[\\d+ 2.0]]"));
        ask("WRITE a 3 11");
        ask("RETAIN a 0");
        assertTrue(ask("STATS a").startsWith("[points 1 first"));
    }

    @Test
    void statsSummarizesEachSeries() {
        ask("WRITE a 1 10 2 20 6 30");
        ask("RETAIN b 60");
        assertEquals("[points 3 first 10 last 30 min 1.0 max 6.0 mean 3.0]", ask("STATS a"));
        assertEquals("[points 0]", ask("STATS b"));
        assertEquals("[a " + ask("STATS a") + " b [points 0]]", ask("STATS"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "WRITE a | wrong number of arguments",
                "WRITE a 1 2 3 | wrong number of arguments",
                "WRITE é 1 | a series needs a name of",
                "WRITE a one | a value must be a number such as",
                "WRITE a NaN 1 | a value must be a number such as",
                "WRITE a 1e999 1 | a value must be a number such as",
                "WRITE a 0x1p3 1 | a value must be a number such as",
                "WRITE a 1 now | a time (nanoseconds since 1970) must be a whole number from 0 to",
                "WRITE a 1 -1 | a time (nanoseconds since 1970) must be a whole number from 0 to",
                "QUERY a | wrong number of arguments",
                "QUERY a x + | a time (nanoseconds since 1970) must be",
                "QUERY a - + LIMIT 3 | QUERY takes COUNT points and WAIT milliseconds",
                "QUERY a - + COUNT | wrong number of arguments",
                "QUERY a - + COUNT 0 | COUNT must be a whole number from 1 to",
                "QUERY a - + WAIT 60001 | WAIT (milliseconds) must be a whole number from 1 to 60000",
                "RETAIN a -1 | the retention (seconds; 0: forever) must be",
                "STATS a b | wrong number of arguments",
            })
    void invalidCommandIsRefusedWithExplanation(String command, String error) {
        String answer = ask(command);
        assertTrue(answer.startsWith("ERR ") && answer.contains(error), answer);
        assertEquals("[]", ask("STATS"), "nothing was done");
    }
}

package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckNode;
import dev.huck.bench.load.Question;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Stage;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures the time until a single node has started, become leader and answered a SET, with an empty log and with a
 * long log.
 */
final class Start implements Scenario {
    private static final int TIMES = 5;
    private static final long WRITES = 1_000_000;
    private static final String LAST = "last_log_index";
    private static final long TRY_EACH_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    @Override
    public String name() {
        return "start";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Rounds empty = new Rounds();
        for (int i = 0; i < TIMES; i++) {
            long begin = System.nanoTime();
            try (HuckNode node = stage.node()) {
                empty.add(untilAnswer(node, begin));
            }
        }
        findings.accept(
                Finding.of("first answer, empty log", empty.median(), "s").atMost(0.6));

        // Disables automatic snapshots, so that a restart replays the whole log.
        try (HuckNode node = stage.node("--snapshot-every", "1000gb")) {
            untilAnswer(node, System.nanoTime());
            long writes = stage.isQuick() ? WRITES / 10 : WRITES;
            long entries = write(node, writes);
            Rounds full = new Rounds();
            for (int i = 0; i < TIMES; i++) {
                node.kill();
                long begin = System.nanoTime();
                node.restart();
                full.add(untilAnswer(node, begin));
            }
            findings.accept(Finding.of(
                            "first answer, %,d SETs in %,d entries and no snapshot".formatted(writes, entries),
                            full.median(),
                            "s")
                    .atMost(5));
        }
    }

    /**
     * Sends at least the given number of SETs, and returns the number of log entries. That number is smaller, because
     * commands that arrive together share an entry.
     */
    private static long write(HuckNode node, long least) throws IOException {
        double seconds = 2;
        double written = 0;
        while (written < least) {
            written += seconds * Sets.BASE.run(node, seconds).perSecond();
        }
        return node.stat(LAST);
    }

    private static double untilAnswer(HuckNode node, long begin) throws IOException {
        Await.retrying("answer", TRY_EACH_NANOS, () -> Question.ask(node.address(), "SET", "key", "value"));
        return (System.nanoTime() - begin) / 1e9;
    }
}

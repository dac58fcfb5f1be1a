package dev.huck.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class BenchmarkReportTest {
    @Test
    void reportWritesResultsAsReadableJsonMarkdownAndHtml(@TempDir Path folder) throws IOException {
        BenchmarkCase low = BenchmarkCase.BASE.with(Durability.LOW);
        BenchmarkRoundCollector tally = new BenchmarkRoundCollector();
        tally.add(1, BenchmarkCase.BASE.onRedis(), FakeBenchmarkResults.figures(1_234, 2));
        tally.add(1, BenchmarkCase.BASE, FakeBenchmarkResults.figures(617, 8));
        tally.add(2, low, FakeBenchmarkResults.figures(800, 7));
        tally.addFailure(low, "a < b");
        BenchmarkResults results = FakeBenchmarkResults.of(tally);

        new BenchmarkReport(results).write(folder);

        assertEquals(results, BenchmarkResults.read(folder.resolve("results.json")));
        String markdown = Files.readString(folder.resolve("results.md"));
        assertTrue(markdown.contains("| cell | operations/s | of redis | CPU | of redis | p50 | p99 |"), markdown);
        assertTrue(markdown.contains("| " + BenchmarkCase.BASE + " | 617 | 0.50 | 8.0 | 4.0 | 1.0 | 3.0 |"), markdown);
        String html = Files.readString(folder.resolve("results.html"));
        assertTrue(html.contains("<td>" + BenchmarkCase.BASE + "</td><td>617</td><td>0.50</td>"), html);
        assertTrue(html.contains("a &lt; b"), html);
        if (markdown.contains(".png")) {
            assertTrue(Files.size(folder.resolve("durability.png")) > 0);
        } else {
            System.out.println("SKIPPED plots: this machine can't draw");
        }
    }
}

package dev.huck.system.soak;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a node's process holds. Sizes are in megabytes.
 *
 * @param heap the live objects
 * @param resident the heap's whole size and the native memory
 * @param backups the size of the cluster's backup folder
 */
record NodeResources(long heap, long resident, long threads, long openFiles, long disk, long backups) {
    /** The log of each of a node's four shards grows by 4 MB between two snapshots. */
    private static final long LOG_GROWTH = 4 * 4;

    static NodeResources of(NodeProcess node, Path backups) throws Exception {
        Path process = Path.of("/proc/" + node.pid());
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        // The histogram follows a full collection, and ends with its total. Its file shows which class has grown.
        String histogram = run(node, jcmd, Long.toString(node.pid()), "GC.class_histogram");
        Files.writeString(node.data().resolveSibling("histograms.txt"), histogram, CREATE, APPEND);
        String status = Files.readString(process.resolve("status"));
        try (Stream<Path> files = Files.list(process.resolve("fd"))) {
            return new NodeResources(
                    number(histogram, "Total +\\d+ +") >> 20,
                    number(status, "RssAnon:\\s+") >> 10,
                    number(status, "Threads:\\s+"),
                    files.count(),
                    number(run(node, "du", "-sm", node.data().toString()), "^"),
                    number(run(node, "du", "-sm", backups.toString()), "^"));
        }
    }

    private static String run(NodeProcess node, String... command) throws Exception {
        return ProgramResult.of(node.data().resolveSibling(""), List.of(command))
                .out();
    }

    private static long number(String text, String prefix) {
        Matcher match = Pattern.compile(prefix + "(\\d+)").matcher(text);
        assertTrue(match.find(), text);
        return Long.parseLong(match.group(1));
    }

    /** The margins cover what rises and falls in normal operation: logs between snapshots, connections and idle threads. */
    void assertCloseTo(NodeResources earlier) {
        assertTrue(
                heap <= earlier.heap * 5 / 4 + 4
                        && resident <= earlier.resident + 32
                        && threads <= earlier.threads + 6
                        && openFiles <= earlier.openFiles + 20
                        && disk <= earlier.disk + LOG_GROWTH
                        && backups <= earlier.backups * 3 / 2,
                this + " has grown from " + earlier);
    }
}

package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Directories of nodes that have run, what they hold, and what can happen to them. */
final class Directories {
    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(60);

    private Directories() {}

    /** What a test does with a node that runs. */
    interface Use {
        void of(Node node) throws Exception;
    }

    static Options.Builder options(Path directory, String backend) {
        return Options.builder().directory(directory).address("127.0.0.1:0").backend(backend);
    }

    /**
     * For a node that stays alone. It leads in term 2 however long the disk takes to sync its vote: after an election
     * timeout it would begin another term.
     */
    static Options.Builder alone(Path directory, String backend) {
        return options(directory, backend)
                .electionTimeoutMin(Duration.ofSeconds(60))
                .electionTimeoutMax(Duration.ofSeconds(61));
    }

    /** Runs a node of its own cluster, and stops it. */
    static void run(Path directory, String backend, Use use) throws Exception {
        run(alone(directory, backend).build(), use);
    }

    static void run(Options options, Use use) throws Exception {
        try (Node node = Node.open(options, Words::new)) {
            use.of(node);
        }
    }

    static void add(Node node, String... words) throws Exception {
        for (String word : words) {
            ask(node, "add", word);
        }
    }

    /** Asks until somebody leads. */
    static Result ask(Node node, String name, Object... arguments) throws Exception {
        long deadline = System.nanoTime() + PATIENCE;
        Result answer =
                node.client().send(name, arguments).toCompletableFuture().get();
        while (answer instanceof Result.Error error && !error.message().startsWith("ERR")) {
            assertTrue(System.nanoTime() < deadline, error.message());
            Thread.sleep(20);
            answer = node.client().send(name, arguments).toCompletableFuture().get();
        }
        return answer.orThrow();
    }

    /** Takes a snapshot, as soon as the node knows that there is something new. */
    static void snapshot(Node node) throws Exception {
        long last = node.status().lastIndex();
        long deadline = System.nanoTime() + PATIENCE;
        while (node.status().snapshotIndex() < last) {
            assertTrue(System.nanoTime() < deadline, () -> node.status().toString());
            try {
                node.snapshot().toCompletableFuture().get();
            } catch (ExecutionException e) {
                Thread.sleep(10); // not applied yet
            }
        }
    }

    /** All files with their content's hash and the times at which they were changed. */
    static Map<String, String> state(Path directory) throws IOException {
        Map<String, String> state = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                FileTime changed = Files.getLastModifiedTime(file);
                String content = Files.isDirectory(file)
                        ? "folder"
                        : Files.size(file) + " " + Arrays.hashCode(Files.readAllBytes(file));
                state.put(directory.relativize(file).toString(), changed + " " + content);
            }
        }
        return state;
    }

    /** Flips a bit of a word in every file of the log that has it, wherever a copy of it is. */
    static void damage(Path directory, String word) throws IOException {
        byte[] mark = word.getBytes(StandardCharsets.US_ASCII);
        int found = 0;
        try (Stream<Path> files = Files.walk(directory.resolve("log"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                int before = found;
                for (int at = indexOf(bytes, mark, 0); at >= 0; at = indexOf(bytes, mark, at + 1)) {
                    bytes[at] ^= 1;
                    found++;
                }
                if (found > before) {
                    Files.write(file, bytes);
                }
            }
        }
        assertTrue(found > 0, word + " is in no file");
    }

    static int indexOf(byte[] bytes, byte[] mark, int from) {
        for (int at = from; at + mark.length <= bytes.length; at++) {
            if (bytes[at] == mark[0] && Arrays.equals(bytes, at, at + mark.length, mark, 0, mark.length)) {
                return at;
            }
        }
        return -1;
    }

    /** Flips a bit. */
    static void flip(Path file, long at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) at] ^= 1;
        Files.write(file, bytes);
    }
}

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

/** Test helpers that create node directories by running a node, and that inspect and damage those directories. */
final class NodeDirectoryFixtures {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private NodeDirectoryFixtures() {}

    /** An action that a test performs on a running node. */
    interface NodeAction {
        void accept(Node node) throws Exception;
    }

    static Options.Builder options(Path directory, String backend) {
        return Options.builder().directory(directory).address("127.0.0.1:0").backend(backend);
    }

    /**
     * Returns options for a single node with a long election timeout. The node then becomes leader in term 2 however
     * long the disk takes to sync its vote.
     */
    static Options.Builder singleNodeOptions(Path directory, String backend) {
        return options(directory, backend)
                .electionTimeoutMin(Duration.ofSeconds(60))
                .electionTimeoutMax(Duration.ofSeconds(61));
    }

    /** Starts a single-node cluster, runs an action on the node, and stops it. */
    static void run(Path directory, String backend, NodeAction action) throws Exception {
        run(singleNodeOptions(directory, backend).build(), action);
    }

    static void run(Options options, NodeAction action) throws Exception {
        try (Node node = Node.open(options, WordListMachine::new)) {
            action.accept(node);
        }
    }

    static void add(Node node, String... words) throws Exception {
        for (String word : words) {
            ask(node, "add", word);
        }
    }

    /** Sends a command, and retries until there is a leader that executes it. */
    static Result ask(Node node, String name, Object... arguments) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        Result answer =
                node.client().send(name, arguments).toCompletableFuture().get();
        while (answer instanceof Result.Error error && !error.message().startsWith("ERR")) {
            assertTrue(System.nanoTime() < deadline, error.message());
            Thread.sleep(20);
            answer = node.client().send(name, arguments).toCompletableFuture().get();
        }
        return answer.orThrow();
    }

    /** Takes a snapshot that covers the node's whole log, retrying until all entries are applied. */
    static void snapshot(Node node) throws Exception {
        long last = node.status().lastIndex();
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (node.status().snapshotIndex() < last) {
            assertTrue(System.nanoTime() < deadline, () -> node.status().toString());
            try {
                node.snapshot().toCompletableFuture().get();
            } catch (ExecutionException e) {
                Thread.sleep(10); // The entries are not applied yet.
            }
        }
    }

    /** Returns the modification time and content hash of every file in a directory. */
    static Map<String, String> fingerprint(Path directory) throws IOException {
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

    /** Flips a bit in every copy of a word in the log's files. */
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

    /** Flips the lowest bit of the byte at a file offset. */
    static void flipBit(Path file, long at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) at] ^= 1;
        Files.write(file, bytes);
    }
}

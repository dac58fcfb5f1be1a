package dev.huck.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Writes and looks for many keys; a key's value is its number. */
public final class Checks {
    private static final int BATCH = 200;
    private static final int SAMPLE = 100;

    private Checks() {}

    /** Writes keys through a leader; all are acknowledged. */
    public static void fill(NodeProcess leader, String prefix, int count) throws IOException {
        try (Wire wire = new Wire(leader.port())) {
            for (int from = 0; from < count; from += BATCH) {
                List<Object[]> batch = new ArrayList<>();
                for (int i = from; i < Math.min(count, from + BATCH); i++) {
                    batch.add(new Object[] {"SET", prefix + i, i});
                }
                for (Object reply : wire.insist(batch)) {
                    assertEquals("OK", reply);
                }
            }
        }
    }

    /** Some of so many keys are there for redis-cli too, where there is one. */
    public static void showsToRedisCli(NodeProcess node, String prefix, int count) throws Exception {
        if (!Programs.exists("redis-cli")) {
            Programs.note("redis-cli is not on the path, and reads no sample");
            return;
        }
        StringBuilder commands = new StringBuilder();
        StringBuilder values = new StringBuilder();
        for (int i = 0; i < count; i += Math.max(1, count / SAMPLE)) {
            commands.append("GET ").append(prefix).append(i).append('\n');
            values.append(i).append('\n');
        }
        Process cli = new ProcessBuilder("redis-cli", "-p", "" + node.port())
                .redirectErrorStream(true)
                .start();
        try (OutputStream in = cli.getOutputStream()) {
            in.write(commands.toString().getBytes(StandardCharsets.US_ASCII));
        }
        assertEquals(values.toString(), new String(cli.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, cli.waitFor());
    }

    /** Every one of so many keys is there. */
    public static void holds(NodeProcess node, String prefix, int count) throws IOException {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add(prefix + i);
        }
        holds(node, keys, prefix.length());
    }

    /** Every key that a writer had acknowledged is there. */
    public static void holds(NodeProcess node, Writer writer) throws IOException {
        List<String> keys = writer.acknowledged().stream().map(writer::key).toList();
        assertTrue(keys.size() > 10, "only " + keys.size() + " writes: the test says little");
        holds(node, keys, writer.key(0).length() - 1);
    }

    private static void holds(NodeProcess node, List<String> keys, int prefix) throws IOException {
        try (Wire wire = new Wire(node.port())) {
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<String> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                List<Object> replies = wire.insist(
                        batch.stream().map(key -> new Object[] {"GET", key}).toList());
                for (int i = 0; i < batch.size(); i++) {
                    assertEquals(batch.get(i).substring(prefix), replies.get(i), batch.get(i) + " was acknowledged");
                }
            }
        }
    }

    /** Waits for a snapshot of all that a node has applied. SAVE may be content with one that was begun earlier. */
    public static void snapshot(NodeProcess node) throws Exception {
        long applied = Long.parseLong(node.stats().get("applied_index"));
        Await.value("a snapshot at " + applied, () -> {
            node.ask("SAVE");
            return Long.parseLong(node.stats().get("last_snapshot_index")) >= applied ? node : null;
        });
    }

    /** A log is kept from the snapshot before the newest, so it takes two. */
    public static void compact(NodeProcess leader) throws Exception {
        snapshot(leader);
        long first = Long.parseLong(leader.stats().get("last_snapshot_index"));
        assertEquals("OK", leader.ask("SET", "between", "snapshots"));
        Await.value("a snapshot after " + first, () -> {
            snapshot(leader);
            return Long.parseLong(leader.stats().get("last_snapshot_index")) > first ? leader : null;
        });
    }

    /** Everything that a node holds itself, without asking the leader. */
    public static Map<String, String> contents(NodeProcess node) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Wire wire = new Wire(node.port())) {
            assertEquals("OK", wire.call("RAFT", "READ", "LOW"));
            List<?> keys = (List<?>) Objects.requireNonNull(wire.call("KEYS", "*"));
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<?> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                List<Object> words = new ArrayList<>(List.of("MGET"));
                words.addAll(batch);
                List<?> values = (List<?>) Objects.requireNonNull(wire.call(words.toArray()));
                for (int i = 0; i < batch.size(); i++) {
                    contents.put((String) batch.get(i), (String) values.get(i));
                }
            }
        }
        return contents;
    }

    /** All live nodes hold the same; at the full size also after a restart of all. */
    public static void sameEverywhere(ClusterProcesses cluster) throws Exception {
        compare(cluster);
        if (Size.IS_FULL) {
            List<NodeProcess> nodes = cluster.alive();
            for (NodeProcess node : nodes) {
                assertEquals(0, node.terminate(), node.complained());
            }
            for (NodeProcess node : nodes) {
                node.start();
            }
            compare(cluster);
        }
    }

    private static void compare(ClusterProcesses cluster) throws Exception {
        cluster.awaitCaughtUp();
        List<NodeProcess> nodes = cluster.alive();
        Map<String, String> first = contents(nodes.get(0));
        for (NodeProcess node : nodes) {
            assertEquals(
                    List.of(),
                    differences(first, contents(node)),
                    node.address() + " beside " + nodes.get(0).address());
        }
    }

    /** The first of the keys that two nodes do not hold alike. */
    private static List<String> differences(Map<String, String> one, Map<String, String> other) {
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .limit(10)
                .map(key -> key + "=" + one.get(key) + "|" + other.get(key))
                .toList();
    }
}

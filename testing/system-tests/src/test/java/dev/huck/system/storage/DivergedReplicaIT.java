package dev.huck.system.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes one value in one node's snapshot and corrects the file's checksums, as if the node's memory had been faulty when it wrote
 * the file. No write's result shows that difference.
 */
class DivergedReplicaIT {
    private static final String WRITTEN = "the written value";
    private static final String PLANTED = "the planted value";

    /** In a snapshot's header, where the configuration's length is, and how many other bytes there are. */
    private static final int CONFIGURATION_LENGTH_OFFSET = 12;

    private static final int HEADER_BYTES = 52;

    @TempDir
    Path folder;

    @Test
    @Tag("ci")
    void changedStringOfTheCloneIsFoundAndRepaired() throws Exception {
        changedValueIsFoundAndRepaired("clone", Layout.ONE_GROUP, "SET key", "GET key", "strings");
    }

    /** The key {@code b} belongs to the first shard. */
    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "clone,       SHARDS,    HSET b field, HGET b field, hashes",
        "coordinator, ONE_GROUP, BLOB PUT /a,  BLOB GET /a,  tree",
        "coordinator, OWN_GROUP, BLOB PUT /a,  BLOB GET /a,  tree"
    })
    void changedValueIsFoundAndRepaired(String program, Layout layout, String write, String read, String part)
            throws Exception {
        String group = layout.groups().get(0);
        try (ClusterProcesses cluster = layout.cluster(Engine.HUCK, folder, "--consistency", "low")
                .launcher(program)
                .grow(3)) {
            layout.awaitGroups(cluster);
            NodeProcess witness = cluster.nodes().get(0);
            NodeProcess victim = cluster.nodes().get(2);
            Object[] command = Stream.concat(Stream.of(write.split(" ")), Stream.of(WRITTEN))
                    .toArray();
            Await.until("the write", () -> !ask(witness, group, command).startsWith("Error"));
            StateComparisons.assertNoAlarm(cluster);
            assertEquals("OK", ask(victim, group, "RAFTSNAPSHOT"));
            assertEquals(0, victim.terminate());
            plantDifference(victim.data());
            victim.start();

            String problem =
                    "group " + group + " on node " + victim.address() + " differed from that on the other nodes";
            String health = Await.value("the status to name the difference", () -> {
                String reply = String.valueOf(witness.ask("RAFT", "HEALTH"));
                return reply.contains(problem) ? reply : null;
            });
            assertTrue(health.contains("in '" + part + "'"), health);
            List<String> alarms = StateComparisons.alarms(cluster);
            assertFalse(alarms.isEmpty(), "the logs keep the difference");
            assertEquals("OK", witness.askWithRetry("RAFT", "COMPARE"));
            assertTrue(ask(victim, group, (Object[]) read.split(" ")).contains(WRITTEN));
        }
    }

    private static String ask(NodeProcess node, String group, Object... command) throws IOException {
        try (RespTestClient client = new RespTestClient(node.port())) {
            return String.valueOf(
                    client.pipelineWithRetry(List.of(new Object[] {"RAFT", "GROUP", "USE", group}, command))
                            .get(1));
        }
    }

    private static void plantDifference(Path directory) throws IOException {
        int changed = 0;
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file :
                    files.filter(each -> each.getParent().endsWith("snapshots")).toList()) {
                String content = Files.readString(file, ISO_8859_1);
                if (content.contains(WRITTEN)) {
                    Files.write(
                            file,
                            withValidChecksums(content.replace(WRITTEN, PLANTED).getBytes(ISO_8859_1)));
                    changed++;
                }
            }
        }
        assertTrue(changed > 0, "no snapshot has the value");
    }

    /** Each block has a length, data, and the checksum of the header and of all lengths and data so far. */
    private static byte[] withValidChecksums(byte[] snapshot) {
        ByteBuffer file = ByteBuffer.wrap(snapshot);
        CRC32C checksum = new CRC32C();
        int at = HEADER_BYTES + file.getInt(CONFIGURATION_LENGTH_OFFSET);
        checksum.update(snapshot, 0, at);
        while (at < snapshot.length) {
            int length = Integer.BYTES + file.getInt(at);
            checksum.update(snapshot, at, length);
            file.putInt(at + length, (int) checksum.getValue());
            at += length + Integer.BYTES;
        }
        return snapshot;
    }
}

package dev.huck.example.clone;

import static dev.huck.example.clone.RedisTestData.ask;
import static dev.huck.harness.BackgroundProgram.CLONE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a stream in and out that fills a third of a node's heap, and more than the heap of {@code import}. */
@Tag("long")
class LargeStreamIT {
    private static final String FILL = """
            for i = 1, 50000 do redis.call('XADD', 's', i, 'f', string.rep(redis.sha1hex(i), 25)) end
            redis.call('XGROUP', 'CREATE', 's', 'g', 0)
            for i = 1, 20 do redis.call('XREADGROUP', 'GROUP', 'g', 'c' .. i % 3, 'COUNT', 1000, 'STREAMS', 's', '>') end
            redis.call('XNACK', 's', 'g', 'SILENT', 'IDS', 2, 9, 2)
            redis.call('XDEL', 's', 2, 3)
            redis.call('XCFGSET', 's', 'IDMP-DURATION', 5000)
            redis.call('XADD', 's', 'IDMPAUTO', 'p', '*', 'f', 'v')
            """;

    @Test
    void streamIsImportedAndDumpedInSmallHeaps(@TempDir Path folder) throws Exception {
        RequiredPrograms.requireRedis88();
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder);
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            cluster.jvm(NodeProcess.FAST_START_JVM_FLAGS + " -Xmx160m");
            NodeProcess node = cluster.add();
            ask(redis, "EVAL", FILL, 0);
            ask(redis, "SAVE");
            cluster.awaitLeader();
            new BackgroundProgram(
                            folder,
                            Map.of("HUCK_JVM", NodeProcess.FAST_START_JVM_FLAGS + " -Xmx48m"),
                            new Object[] {CLONE, "import", folder.resolve("dump.rdb"), "--to", node.port()})
                    .assertExits(0, "imported");
            assertEquals(RedisTestData.digest(redis), RedisImportExportIT.digestOfDump(folder, node));
        }
    }
}

package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks which clients retry a write after a lost reply, and which settings prevent the retry, as docs/redis/clients.md
 * describes.
 */
@Tag("long")
class LostReplyClientRetryIT {
    @TempDir
    static Path folder;

    private static ClusterProcesses cluster;
    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterProcesses(folder).grow(1);
        node = cluster.awaitLeader();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    static List<LostReplyCase> clients() {
        return LostReplyCase.all();
    }

    @ParameterizedTest
    @MethodSource("clients")
    void clientRetriesWriteAfterLostReplyOnlyWhereDocumented(LostReplyCase client) throws Exception {
        String why = client.row().skipReason(node);
        if (!why.isEmpty()) {
            System.out.println("SKIPPED " + client + ": " + why);
            Assumptions.abort(why);
        }
        String key = "lost:" + client.hashCode();
        String seen = client.push(key, node.address());
        System.out.println(client + ": " + seen);
        List<?> list = (List<?>) node.ask("LRANGE", key, 0, -1);
        assertEquals(client.repeats() ? 2 : 1, Collections.frequency(list, "1"), seen);
    }
}

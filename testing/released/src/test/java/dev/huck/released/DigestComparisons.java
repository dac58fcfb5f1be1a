package dev.huck.released;

import dev.huck.harness.Await;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.List;

/** Waits until a node of the current build has compared its state with those of the two other nodes. */
final class DigestComparisons {
    private DigestComparisons() {}

    /** Waits for two more digests of both other nodes, because the first of each may be older than the last write. */
    static void await(NodeProcess node, Layout layout) throws Exception {
        try (RespTestClient client = layout.connect(node)) {
            long before = matchedDigests(client);
            Await.until("the nodes' digests to match", () -> matchedDigests(client) >= before + 4);
        }
    }

    private static long matchedDigests(RespTestClient client) throws IOException {
        List<?> stats = (List<?>) client.call("RAFTSTATS");
        int name = stats.indexOf("digests_matched");
        return name < 0 ? 0 : Long.parseLong(stats.get(name + 1).toString());
    }
}

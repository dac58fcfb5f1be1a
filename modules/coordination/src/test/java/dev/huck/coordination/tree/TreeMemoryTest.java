package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.tree.state.Content;
import dev.huck.coordination.tree.state.Draft;
import dev.huck.coordination.tree.state.Item;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.ReadContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Measures the memory for each tree node. {@code -Dhuck.nodes=1000000} runs with a million nodes. */
class TreeMemoryTest {
    private static final int NODES = Integer.getInteger("huck.nodes", 100_000);

    private static final ReadContext START = new ReadContext() {
        @Override
        public long index() {
            return 1;
        }

        @Override
        public long nanos() {
            return 1;
        }
    };

    @Test
    void aMillionNodesTakeLessThan500Megabytes() {
        long before = used();
        Tree tree = new Tree();
        for (int i = 0; i < NODES; i++) {
            Draft draft = new Draft(tree.state(), START);
            byte[] value = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
            TreePath path = TreePath.of("/services/" + i / 1_000 + "/instance-" + i % 1_000);
            draft.put(path, new Content.Blob(value, Content.Blob.TEXT), Item.STAYS, false);
            tree.restore(draft.state(), List.of());
        }
        long bytes = (used() - before) / NODES;
        System.out.println(NODES + " nodes take " + bytes + " bytes each");
        assertTrue(tree.state().items() == NODES && bytes < 500, bytes + " bytes for a node");
    }

    private static long used() {
        Runtime runtime = Runtime.getRuntime();
        System.gc();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}

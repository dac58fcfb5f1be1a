package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.coordination.tree.state.StoredTreeItem;
import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.ReadContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the memory for each tree node. {@code -Dhuck.nodes=1000000} runs with a million nodes. */
@Tag("ci")
class TreeMemoryTest {
    private static final int NODES = Integer.getInteger("huck.nodes", 100_000);

    private static final ReadContext START = new StandaloneWriteContext() {
        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return () -> 0;
        }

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
    void treeNodeTakesLessThan500Bytes() {
        long before = used();
        TreeStore tree = new TreeStore();
        for (int i = 0; i < NODES; i++) {
            TreeTransaction draft = new TreeTransaction(tree.state(), START);
            byte[] value = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
            TreePath path = TreePath.of("/services/" + i / 1_000 + "/instance-" + i % 1_000);
            draft.put(
                    path,
                    new TreeNodeContent.Blob(value, TreeNodeContent.Blob.TEXT),
                    StoredTreeItem.NO_DEADLINE,
                    null,
                    false);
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

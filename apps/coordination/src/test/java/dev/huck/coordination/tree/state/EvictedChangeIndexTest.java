package dev.huck.coordination.tree.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EvictedChangeIndexTest {
    private static TreePath randomPath(Random random) {
        StringBuilder path = new StringBuilder();
        for (int depth = random.nextInt(4); depth >= 0; depth--) {
            path.append('/').append(random.nextInt(5));
        }
        return TreePath.of(path.toString());
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 50, 1_000})
    void indexNeverHidesChangeAndIsExactWhileItHasRoom(int maxPaths) throws IOException {
        Random random = new Random(maxPaths);
        EvictedChangeIndex index = new EvictedChangeIndex(0, maxPaths);
        Map<String, Long> atPath = new HashMap<>();
        Map<String, Long> inSubtree = new HashMap<>();
        for (long id = 1; id <= 3_000; id++) {
            TreePath changed = randomPath(random);
            index.add(changed, id);
            atPath.put(changed.text(), id);
            for (int depth = 0; depth <= changed.depth(); depth++) {
                inSubtree.put(changed.prefix(depth).text(), id);
            }
            assertTrue(index.size() <= maxPaths);

            TreePath asked = randomPath(random);
            boolean isSubtree = random.nextBoolean();
            long truth = (isSubtree ? inSubtree : atPath).getOrDefault(asked.text(), 0L);
            long bound = index.lastChange(asked, isSubtree);
            assertTrue(inSubtree.size() <= maxPaths ? bound == truth : bound >= truth, asked + " at change " + id);
            if (id % 20 == 0) {
                EvictedChangeIndex copy = copy(index);
                assertEquals(bound, copy.lastChange(asked, isSubtree));
                assertEquals(index.size(), copy.size());
            }
        }
    }

    private static EvictedChangeIndex copy(EvictedChangeIndex index) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        index.copy().write(new DataOutputStream(bytes));
        return EvictedChangeIndex.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }

    @Test
    void largeDirectoriesLeaveOtherPathsExact() {
        EvictedChangeIndex index = new EvictedChangeIndex(0, 1_000);
        index.add(TreePath.of("/app/quiet"), 1);
        for (int id = 2; id < 20_000; id++) {
            index.add(TreePath.of(id % 2 == 0 ? "/app/flat/" + id : "/deep/" + id % 30 + "/" + id / 99 + "/" + id), id);
        }
        assertEquals(1, index.lastChange(TreePath.of("/app/quiet"), true));
        assertEquals(0, index.lastChange(TreePath.of("/app/missing"), true));
    }
}

package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.coordination.tree.state.StoredTreeItem;
import dev.huck.coordination.tree.state.TreeChangeEvent;
import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeSnapshotCodec;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies random changes both to a tree and to a model, which is a map from path to value, and compares the two. */
class TreeModelTest {
    private static final int STEPS = 2_000;

    /** The model's entry for one path. */
    private record Value(String kind, int number, long deadline) {}

    private record FixedTimeContext(long nanos) implements ReadContext {
        @Override
        public long index() {
            return nanos;
        }

        @Override
        public long appliedNanos() {
            return nanos();
        }

        @Override
        public long leadNanos() {
            return 0;
        }

        @Override
        public long clock() {
            return nanos();
        }

        @Override
        public boolean isPast(long nanos) {
            return nanos <= nanos();
        }

        @Override
        public void propose(Duration delay, Supplier<Command> write) {}
    }

    private final Map<String, Value> model = new TreeMap<>();
    private final TreeStore tree = new TreeStore();
    /** The contents that each node had at each of its versions. */
    private final Map<String, String> contents = new HashMap<>();

    private long now = 1;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void treeMatchesModelAfterRandomChanges(int seed) throws IOException {
        Random random = new Random(seed);
        for (int step = 1; step <= STEPS; step++) {
            now += random.nextInt(3);
            TreePath path = path(random);
            if (random.nextInt(4) == 0) {
                delete(path);
            } else {
                put(path, step, random);
            }
            model.values().removeIf(value -> value.deadline() <= now);
            check(new FixedTimeContext(now));
            if (step % 100 == 0) {
                restoredIsTheSame();
            }
        }
    }

    private static TreePath path(Random random) {
        StringBuilder path = new StringBuilder();
        for (int depth = random.nextInt(3); depth >= 0; depth--) {
            path.append('/').append((char) ('a' + random.nextInt(3)));
        }
        return TreePath.of(path.toString());
    }

    private void put(TreePath path, int number, Random random) {
        String kind = List.of("blob", "blob", "set", "queue").get(random.nextInt(4));
        byte[] bytes = Integer.toString(number).getBytes(java.nio.charset.StandardCharsets.UTF_8);
        TreeNodeContent content = switch (kind) {
            case "blob" -> new TreeNodeContent.Blob(bytes, TreeNodeContent.Blob.TEXT);
            case "set" -> TreeNodeContent.ValueSet.EMPTY.plus(bytes);
            default -> TreeNodeContent.ValueQueue.EMPTY.plus(bytes);
        };
        long deadline = random.nextInt(3) == 0 ? now + 1 + random.nextInt(20) : StoredTreeItem.NO_DEADLINE;
        model.values().removeIf(value -> value.deadline() <= now);
        boolean fits = model.entrySet().stream().allMatch(entry -> {
            TreePath other = TreePath.of(entry.getKey());
            String there = entry.getValue().kind();
            if (path.isBelow(other)) {
                return there.equals("blob");
            }
            return other.equals(path) ? there.equals(kind) : !other.isBelow(path) || kind.equals("blob");
        });
        change(fits, draft -> draft.put(path, content, deadline, null, false));
        if (fits) {
            model.put(path.text(), new Value(kind, number, deadline));
        }
    }

    private void delete(TreePath path) {
        model.values().removeIf(value -> value.deadline() <= now);
        boolean exists = model.keySet()
                .removeIf(key -> key.equals(path.text()) || TreePath.of(key).isBelow(path));
        TreeTransaction draft = new TreeTransaction(tree.state(), new FixedTimeContext(now));
        draft.removeExpired(Integer.MAX_VALUE);
        assertEquals(exists, draft.find(path) != null, path.text());
        if (exists) {
            change(true, changed -> changed.delete(path, false));
        }
    }

    private void change(boolean succeeds, java.util.function.Consumer<TreeTransaction> edit) {
        TreeTransaction draft = new TreeTransaction(tree.state(), new FixedTimeContext(now));
        draft.removeExpired(Integer.MAX_VALUE);
        if (!succeeds) {
            assertThrows(CommandException.class, () -> edit.accept(draft));
            return;
        }
        edit.accept(draft);
        long before = tree.state().newest();
        for (TreeChangeEvent event : draft.events()) {
            assertEquals(++before, event.id());
        }
        tree.restore(draft.state(), draft.events());
    }

    private void check(ReadContext context) {
        Map<String, Value> found = new TreeMap<>();
        collect("/", tree.state().root(), context, found);
        assertEquals(model, found);
    }

    /**
     * Collects the items of a subtree, and returns the subtree as text. The same version must always have the same
     * text.
     */
    private String collect(String path, TreeNode node, ReadContext context, Map<String, Value> found) {
        StringBuilder all = new StringBuilder();
        StoredTreeItem item = node.item();
        if (item != null) {
            Value value = new Value(item.content().kind(), number(item.content()), item.deadline());
            all.append(value);
            if (!item.isExpired(context)) {
                found.put(path, value);
            }
        }
        node.children().forEach((name, child) -> {
            String below = TreePath.child(path, name);
            all.append(below).append(collect(below, child, context, found));
        });
        String known = contents.putIfAbsent(path + " " + node.version(), all.toString());
        assertEquals(known == null ? all.toString() : known, all.toString(), path + " has had this version before");
        return all.toString();
    }

    private static int number(TreeNodeContent content) {
        byte[] bytes = content instanceof TreeNodeContent.Blob blob
                ? blob.bytes()
                : content instanceof TreeNodeContent.ValueSet set
                        ? set.values().first()
                        : ((TreeNodeContent.ValueQueue) content).values().get(0);
        return Integer.parseInt(new String(bytes, java.nio.charset.StandardCharsets.UTF_8));
    }

    private void restoredIsTheSame() throws IOException {
        byte[] written = write(tree);
        TreeStore restored = new TreeStore();
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(written));
        TreeSnapshotCodec.read(in, restored);
        assertEquals(0, in.available(), "the section must be read exactly, as other sections follow");
        assertArrayEquals(written, write(restored));
        assertEquals(tree.state().items(), restored.state().items());
        assertEquals(
                new ArrayList<>(tree.state().deadlines()),
                new ArrayList<>(restored.state().deadlines()));
    }

    private static byte[] write(TreeStore tree) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        TreeSnapshotCodec.capture(tree).writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }
}

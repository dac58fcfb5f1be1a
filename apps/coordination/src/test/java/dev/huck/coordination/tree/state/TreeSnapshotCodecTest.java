package dev.huck.coordination.tree.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TreeSnapshotCodecTest {
    private static <T> T fake(Class<T> type, int version) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "version" -> Integer.valueOf(version);
                    case "nanos" -> Long.valueOf(1);
                    default -> null;
                }));
    }

    private static void put(TreeStore tree, int version, String path, int bytes) {
        TreeNodeContent value = new TreeNodeContent.Blob(new byte[bytes], TreeNodeContent.Blob.TEXT);
        tree.change(
                fake(WriteContext.class, version),
                Command.of("put"),
                fake(Reply.class, version),
                (draft, command, reply) ->
                        draft.put(TreePath.of(path), value, StoredTreeItem.NO_DEADLINE, null, false));
    }

    private static TreeStore restored(TreeStore tree) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        TreeSnapshotCodec.capture(tree).writeTo(new DataOutputStream(out));
        TreeStore restored = new TreeStore();
        TreeSnapshotCodec.read(new DataInputStream(new ByteArrayInputStream(out.toByteArray())), restored);
        return restored;
    }

    @Test
    void restoredHistoryHoldsEachValueOnce() throws IOException {
        TreeStore tree = new TreeStore();
        for (int bytes = 1; bytes <= 5; bytes++) {
            put(tree, 2, "/key", bytes);
        }
        Set<TreeNodeContent> values = Collections.newSetFromMap(new IdentityHashMap<>());
        restored(tree).history().events().stream()
                .flatMap(event -> Stream.of(event.before(), event.after()))
                .filter(Objects::nonNull)
                .forEach(item -> values.add(item.content()));
        assertEquals(5, values.size());
    }

    @Test
    void quotaAndItsUseAreRestored() throws IOException {
        TreeStore tree = new TreeStore();
        tree.setQuota(5000);
        put(tree, 2, "/a/b", 100);
        TreeStore restored = restored(tree);
        assertEquals(5000, restored.quota());
        assertEquals(tree.state().bytes(), restored.state().bytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void snapshotHasEvictedChangesOnlyWhenAllMembersCanReadThem(int version) throws IOException {
        TreeStore tree = new TreeStore();
        put(tree, version, "/other", (int) TreeChangeHistory.MAX_BYTES / 2);
        put(tree, version, "/other", 0);
        put(tree, version, "/other", 0);
        assertTrue(tree.keepsChanges(0, TreePath.of("/quiet"), true));

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        TreeSnapshotCodec.capture(tree).writeTo(new DataOutputStream(out));
        byte[] snapshot = out.toByteArray();
        assertEquals(version, ByteBuffer.wrap(snapshot).getInt(), "the format");

        TreeStore restored = new TreeStore();
        TreeSnapshotCodec.read(new DataInputStream(new ByteArrayInputStream(snapshot)), restored);
        assertEquals(version == 2, restored.keepsChanges(0, TreePath.of("/quiet"), true));
        assertFalse(restored.keepsChanges(0, TreePath.of("/other"), true));
        assertTrue(restored.keepsChanges(1, TreePath.ROOT, true));
    }
}

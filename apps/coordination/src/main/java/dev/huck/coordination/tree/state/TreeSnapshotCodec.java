package dev.huck.coordination.tree.state;

import dev.huck.coordination.tree.state.TreeState.Deadline;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Writes and reads the tree's section of a snapshot. Later releases must read it, so any change of the format needs a
 * new format number.
 */
public final class TreeSnapshotCodec {
    private static final int FORMAT = 2;

    /** Ends with the quota. Written only if there is one. */
    private static final int QUOTA_FORMAT = 3;

    /** Has neither sessions nor evicted changes. Written while the cluster may have nodes of command version 1. */
    private static final int FIRST_FORMAT = 1;

    private static final int NOTHING = 0;
    private static final int BLOB = 1;
    private static final int SET = 2;
    private static final int QUEUE = 3;

    /** Set in the kind of an item that has a session. The session's id follows the deadline. */
    private static final int HAS_SESSION = 0x80;

    private TreeSnapshotCodec() {}

    /** Captures a reference to the immutable tree, and a copy of the change history. */
    public static Snapshot capture(TreeStore tree) {
        TreeState state = tree.state();
        List<TreeChangeEvent> events = List.copyOf(tree.history().events());
        EvictedChangeIndex evicted = tree.history().evicted().copy();
        boolean isIndexSaved = tree.isIndexSaved();
        long quota = tree.quota();
        return out -> {
            int format = quota != 0 ? QUOTA_FORMAT : isIndexSaved || hasSessions(state, events) ? FORMAT : FIRST_FORMAT;
            out.writeInt(format);
            write(state, out);
            write(events, out);
            if (format >= FORMAT) {
                evicted.write(out);
            }
            if (format == QUOTA_FORMAT) {
                out.writeLong(quota);
            }
        };
    }

    /**
     * Captures the same as a snapshot, without the {@link EvictedChangeIndex}. A node that has restored a snapshot of the
     * first format knows less about evicted changes than the others.
     */
    public static ComparableState comparableState(TreeStore tree) {
        TreeState state = tree.state();
        List<TreeChangeEvent> events = List.copyOf(tree.history().events());
        long quota = tree.quota();
        return checksum -> {
            if (quota != 0) {
                checksum.part("quota").add(Long.toString(quota));
            }
            checksum.part("tree").addBytesOf(out -> write(state, out));
            checksum.part("changes").addBytesOf(out -> write(events, out));
        };
    }

    private static boolean hasSessions(TreeState state, List<TreeChangeEvent> events) {
        return !state.sessionKeys().bySession().isEmpty()
                || events.stream().anyMatch(event -> hasSession(event.before()) || hasSession(event.after()));
    }

    private static void write(TreeState state, DataOutput out) throws IOException {
        out.writeLong(state.newest());
        write(state.root(), out);
    }

    private static void write(List<TreeChangeEvent> events, DataOutput out) throws IOException {
        out.writeInt(events.size());
        for (TreeChangeEvent event : events) {
            out.writeLong(event.id());
            out.writeUTF(event.path());
            write(event.before(), out);
            write(event.after(), out);
            out.writeLong(event.ttl());
            out.writeBoolean(event.conditional());
            out.writeLong(event.last());
        }
    }

    private static boolean hasSession(@Nullable StoredTreeItem item) {
        return item != null && item.session() != null;
    }

    private static void write(TreeNode node, DataOutput out) throws IOException {
        out.writeLong(node.version());
        out.writeLong(node.initialChildVersion());
        write(node.item(), out);
        out.writeInt(node.children().size());
        for (Map.Entry<String, TreeNode> child : node.children().entrySet()) {
            out.writeUTF(child.getKey());
            write(child.getValue(), out);
        }
    }

    private static void write(@Nullable StoredTreeItem item, DataOutput out) throws IOException {
        if (item == null) {
            out.writeByte(NOTHING);
            return;
        }
        TreeNodeContent content = item.content();
        int kind = content instanceof TreeNodeContent.Blob
                ? BLOB
                : content instanceof TreeNodeContent.ValueSet ? SET : QUEUE;
        UUID session = item.session();
        out.writeByte(session == null ? kind : kind | HAS_SESSION);
        out.writeLong(item.created());
        out.writeLong(item.updated());
        out.writeLong(item.deadline());
        if (session != null) {
            out.writeLong(session.getMostSignificantBits());
            out.writeLong(session.getLeastSignificantBits());
        }
        if (content instanceof TreeNodeContent.Blob blob) {
            out.writeUTF(blob.type());
            write(blob.bytes(), out);
        } else if (content instanceof TreeNodeContent.ValueSet set) {
            write(set.values().size(), set.values(), out);
        } else if (content instanceof TreeNodeContent.ValueQueue queue) {
            write(queue.values().size(), queue.values(), out);
        }
    }

    private static void write(int size, Iterable<byte[]> values, DataOutput out) throws IOException {
        out.writeInt(size);
        for (byte[] value : values) {
            write(value, out);
        }
    }

    private static void write(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Reads the tree's section of a snapshot into an empty tree. */
    public static void read(DataInput in, TreeStore tree) throws IOException {
        int format = in.readInt();
        if (format < FIRST_FORMAT || format > QUOTA_FORMAT) {
            throw new IOException(
                    "the snapshot has a tree of format " + format + "; this version of the coordinator reads "
                            + QUOTA_FORMAT + ": install the one that wrote it, or a newer one");
        }
        long newest = in.readLong();
        NodeReader reader = new NodeReader(in);
        TreeNode root = reader.node("/");
        List<TreeChangeEvent> events = new ArrayList<>();
        Map<String, StoredTreeItem> lastByPath = new HashMap<>();
        for (int left = reader.size(); left > 0; left--) {
            long id = in.readLong();
            String path = in.readUTF();
            events.add(new TreeChangeEvent(
                    id,
                    path,
                    shared(reader.item(), root, path, lastByPath),
                    shared(reader.item(), root, path, lastByPath),
                    in.readLong(),
                    in.readBoolean(),
                    in.readLong()));
        }
        if (!events.isEmpty() && events.get(events.size() - 1).id() != newest) {
            throw new IOException("the snapshot's last change is not " + newest);
        }
        TreeState state = new TreeState(root, newest, reader.items, reader.bytes, reader.deadlines, reader.sessionKeys);
        if (format == FIRST_FORMAT) {
            tree.restore(state, events);
        } else {
            tree.restore(state, events, EvictedChangeIndex.read(in));
        }
        tree.setQuota(format == QUOTA_FORMAT ? in.readLong() : 0);
    }

    /**
     * A change's new value is also the next change's old value, or the tree's. A snapshot has it twice, but the heap must not, or a
     * node could fail to restart in the heap in which it ran.
     */
    private static @Nullable StoredTreeItem shared(
            @Nullable StoredTreeItem item, TreeNode root, String path, Map<String, StoredTreeItem> lastByPath) {
        if (item == null || !(item.content() instanceof TreeNodeContent.Blob blob)) {
            return item;
        }
        TreeNode node = root.find(TreePath.of(path));
        StoredTreeItem current = node == null ? null : node.item();
        StoredTreeItem known = current != null && current.updated() == item.updated() ? current : lastByPath.get(path);
        boolean isSame = known != null
                && known.content() instanceof TreeNodeContent.Blob other
                && other.type().equals(blob.type())
                && Arrays.equals(other.bytes(), blob.bytes());
        StoredTreeItem kept = known != null && isSame
                ? new StoredTreeItem(known.content(), item.created(), item.updated(), item.deadline(), item.session())
                : item;
        lastByPath.put(path, kept);
        return kept;
    }

    /** Reads nodes, and recomputes the item count and the indexes, which the snapshot does not store. */
    private static final class NodeReader {
        private final DataInput in;
        private long items;
        private long bytes;
        private TreePSet<Deadline> deadlines = TreeState.EMPTY.deadlines();
        private SessionKeyIndex sessionKeys = SessionKeyIndex.EMPTY;

        NodeReader(DataInput in) {
            this.in = in;
        }

        TreeNode node(String path) throws IOException {
            long version = in.readLong();
            long first = in.readLong();
            StoredTreeItem item = item();
            if (item != null) {
                items++;
                bytes += StoredTreeItem.bytes(path, item);
                sessionKeys = sessionKeys.move(path, null, item.session());
                if (item.deadline() != StoredTreeItem.NO_DEADLINE) {
                    deadlines = deadlines.plus(new Deadline(item.deadline(), path));
                }
            }
            int left = size();
            if (left == 0) {
                return new TreeNode(version, first, item, TreeNode.NO_CHILDREN);
            }
            TreeMap<String, TreeNode> children = new TreeMap<>();
            for (; left > 0; left--) {
                String name = in.readUTF();
                children.put(name, node(TreePath.child(path, name)));
            }
            return new TreeNode(version, first, item, TreePMap.fromSortedMap(children));
        }

        @Nullable
        StoredTreeItem item() throws IOException {
            int kind = in.readUnsignedByte();
            if (kind == NOTHING) {
                return null;
            }
            long created = in.readLong();
            long updated = in.readLong();
            long deadline = in.readLong();
            UUID session = (kind & HAS_SESSION) == 0 ? null : new UUID(in.readLong(), in.readLong());
            TreeNodeContent content = switch (kind & ~HAS_SESSION) {
                case BLOB -> {
                    String type = in.readUTF().intern();
                    yield new TreeNodeContent.Blob(value(), type);
                }
                case SET -> {
                    List<byte[]> values = values();
                    yield new TreeNodeContent.ValueSet(TreePSet.from(Arrays::compareUnsigned, values), bytes(values));
                }
                case QUEUE -> {
                    List<byte[]> values = values();
                    yield new TreeNodeContent.ValueQueue(TreePVector.from(values), bytes(values));
                }
                default -> throw new IOException("a node of kind " + kind + " in the snapshot");
            };
            return new StoredTreeItem(content, created, updated, deadline, session);
        }

        private List<byte[]> values() throws IOException {
            List<byte[]> values = new ArrayList<>();
            for (int left = size(); left > 0; left--) {
                values.add(value());
            }
            return values;
        }

        private static long bytes(List<byte[]> values) {
            return values.stream().mapToLong(value -> value.length).sum();
        }

        private byte[] value() throws IOException {
            byte[] bytes = new byte[size()];
            in.readFully(bytes);
            return bytes;
        }

        int size() throws IOException {
            int size = in.readInt();
            if (size < 0) {
                throw new IOException("a size of " + size + " in the snapshot");
            }
            return size;
        }
    }
}

package dev.huck.coordination.tree.state;

import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * The content of a tree node: a blob, a set or a queue. The kind is fixed when the node is created. Immutable: a change
 * creates a new content that shares most of its structure with the old one.
 */
public sealed interface TreeNodeContent {

    /** Returns the name of this kind of content in commands and replies. */
    default String kind() {
        return kind(getClass());
    }

    /** Whether a node with this content may have children. */
    default boolean mayHaveChildren() {
        return false;
    }

    /**
     * Returns the content of an item, or throws if the item is missing or of another kind.
     *
     * @param item the item at the path; null if there is none
     */
    static <C extends TreeNodeContent> C require(Class<C> type, @Nullable StoredTreeItem item, TreePath path) {
        if (item == null) {
            throw new CommandException("NOTFOUND there is no " + kind(type) + " " + path + "; CREATE makes one");
        }
        if (!type.isInstance(item.content())) {
            throw wrongKind(path, item.content().kind(), kind(type));
        }
        return type.cast(item.content());
    }

    /** Returns the name of a kind of content in commands and replies. */
    static String kind(Class<? extends TreeNodeContent> type) {
        return type == Blob.class ? "blob" : type == ValueSet.class ? "set" : "queue";
    }

    static CommandException wrongKind(TreePath path, String found, String needed) {
        return new CommandException("WRONGTYPE " + path + " is a " + found + ", not a " + needed);
    }

    /** Returns this content without the elements of a set or queue, which change events do not keep. */
    TreeNodeContent withoutElements();

    /**
     * A single value with its content type.
     *
     * @param bytes the value, which must not be modified
     * @param type the media type, as in HTTP's {@code Content-Type}
     */
    record Blob(byte[] bytes, String type) implements TreeNodeContent {
        public static final String TEXT = "text/plain";
        public static final Blob EMPTY = new Blob(new byte[0], TEXT);

        @Override
        public boolean mayHaveChildren() {
            return true;
        }

        @Override
        public TreeNodeContent withoutElements() {
            return this;
        }
    }

    /**
     * A set of values.
     *
     * @param values the members, in unsigned byte order
     * @param bytes the total size of the members
     */
    record ValueSet(TreePSet<byte[]> values, long bytes) implements TreeNodeContent {
        public static final ValueSet EMPTY = new ValueSet(TreePSet.empty(Arrays::compareUnsigned), 0);

        public ValueSet plus(byte[] value) {
            return values.contains(value) ? this : new ValueSet(values.plus(value), bytes + value.length);
        }

        public ValueSet minus(byte[] value) {
            return values.contains(value) ? new ValueSet(values.minus(value), bytes - value.length) : this;
        }

        @Override
        public TreeNodeContent withoutElements() {
            return EMPTY;
        }
    }

    /**
     * A queue of values.
     *
     * @param values the elements, from the front to the back
     * @param bytes the total size of the elements
     */
    record ValueQueue(TreePVector<byte[]> values, long bytes) implements TreeNodeContent {
        public static final ValueQueue EMPTY = new ValueQueue(TreePVector.empty(), 0);

        public ValueQueue plus(byte[] value) {
            return new ValueQueue(values.plus(value), bytes + value.length);
        }

        public ValueQueue withoutFirst() {
            return new ValueQueue(values.minus(0), bytes - values.get(0).length);
        }

        @Override
        public TreeNodeContent withoutElements() {
            return EMPTY;
        }
    }
}

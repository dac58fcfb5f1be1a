package dev.huck.coordination.tree.state;

import dev.huck.raft.api.CommandException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * What a node holds. Its kind is decided when it is created. Immutable: a change makes a new one, which shares most of
 * the old.
 */
public sealed interface Content {

    /** The word for it in commands and replies. */
    default String kind() {
        return kind(getClass());
    }

    /** Whether there may be nodes below. */
    default boolean mayHaveChildren() {
        return false;
    }

    /**
     * The content of an item, for a command that needs this kind.
     *
     * @param item what is at the path
     */
    static <C extends Content> C require(Class<C> type, @Nullable Item item, TreePath path) {
        if (item == null) {
            throw new CommandException("NOTFOUND there is no " + kind(type) + " " + path + "; CREATE makes one");
        }
        if (!type.isInstance(item.content())) {
            throw wrongKind(path, item.content().kind(), kind(type));
        }
        return type.cast(item.content());
    }

    /** The word for it in commands and replies. */
    static String kind(Class<? extends Content> type) {
        return type == Blob.class ? "blob" : type == Members.class ? "set" : "queue";
    }

    static CommandException wrongKind(TreePath path, String found, String needed) {
        return new CommandException("WRONGTYPE " + path + " is a " + found + ", not a " + needed);
    }

    /** The same without what it has collected: all that events tell about it. */
    Content outline();

    /**
     * A value.
     *
     * @param bytes never changed
     * @param type as in HTTP's {@code Content-Type}
     */
    record Blob(byte[] bytes, String type) implements Content {
        public static final String TEXT = "text/plain";
        public static final Blob NONE = new Blob(new byte[0], TEXT);

        @Override
        public boolean mayHaveChildren() {
            return true;
        }

        @Override
        public Content outline() {
            return this;
        }
    }

    /**
     * A set of values.
     *
     * @param values in the order of their bytes
     * @param bytes of all together
     */
    record Members(TreePSet<byte[]> values, long bytes) implements Content {
        public static final Members NONE = new Members(TreePSet.empty(Arrays::compareUnsigned), 0);

        public Members plus(byte[] value) {
            return values.contains(value) ? this : new Members(values.plus(value), bytes + value.length);
        }

        public Members minus(byte[] value) {
            return values.contains(value) ? new Members(values.minus(value), bytes - value.length) : this;
        }

        @Override
        public Content outline() {
            return NONE;
        }
    }

    /**
     * A queue of values.
     *
     * @param values the first to leave first
     * @param bytes of all together
     */
    record Queue(TreePVector<byte[]> values, long bytes) implements Content {
        public static final Queue NONE = new Queue(TreePVector.empty(), 0);

        public Queue plus(byte[] value) {
            return new Queue(values.plus(value), bytes + value.length);
        }

        public Queue withoutFirst() {
            return new Queue(values.minus(0), bytes - values.get(0).length);
        }

        @Override
        public Content outline() {
            return NONE;
        }
    }
}

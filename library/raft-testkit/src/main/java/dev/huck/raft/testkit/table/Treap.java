package dev.huck.raft.testkit.table;

import java.util.Arrays;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A node of an immutable search tree, which random priorities keep balanced. Null is the empty tree. */
final class Treap {
    private final byte[] key;
    private final byte[] value;
    private final long priority;
    private final @Nullable Treap left;
    private final @Nullable Treap right;
    private final long bytes;

    private Treap(byte[] key, byte[] value, long priority, @Nullable Treap left, @Nullable Treap right) {
        this.key = key;
        this.value = value;
        this.priority = priority;
        this.left = left;
        this.right = right;
        bytes = bytes(left) + key.length + value.length + bytes(right);
    }

    static long bytes(@Nullable Treap tree) {
        return tree == null ? 0 : tree.bytes;
    }

    static byte @Nullable [] get(@Nullable Treap tree, byte[] key) {
        while (tree != null) {
            int order = Arrays.compareUnsigned(key, tree.key);
            if (order == 0) {
                return tree.value;
            }
            tree = order < 0 ? tree.left : tree.right;
        }
        return null;
    }

    static @Nullable Treap put(@Nullable Treap tree, byte[] key, byte[] value, long priority) {
        return join(join(below(tree, key), new Treap(key, value, priority, null, null)), from(tree, successor(key)));
    }

    static @Nullable Treap deleteRange(@Nullable Treap tree, byte[] from, byte[] to) {
        return join(below(tree, from), from(tree, to));
    }

    /** Returns the lowest key that is greater than the given one. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** Visits the entries of a range until the visitor returns false, and returns whether it never did. */
    static boolean visit(
            @Nullable Treap tree, byte[] from, byte[] to, boolean isDescending, BiPredicate<byte[], byte[]> visitor) {
        if (tree == null) {
            return true;
        }
        if (Arrays.compareUnsigned(tree.key, from) < 0) {
            return visit(tree.right, from, to, isDescending, visitor);
        }
        if (Arrays.compareUnsigned(tree.key, to) >= 0) {
            return visit(tree.left, from, to, isDescending, visitor);
        }
        return visit(isDescending ? tree.right : tree.left, from, to, isDescending, visitor)
                && visitor.test(tree.key, tree.value)
                && visit(isDescending ? tree.left : tree.right, from, to, isDescending, visitor);
    }

    private static @Nullable Treap below(@Nullable Treap tree, byte[] bound) {
        if (tree == null) {
            return null;
        }
        return Arrays.compareUnsigned(tree.key, bound) < 0
                ? tree.with(tree.left, below(tree.right, bound))
                : below(tree.left, bound);
    }

    private static @Nullable Treap from(@Nullable Treap tree, byte[] bound) {
        if (tree == null) {
            return null;
        }
        return Arrays.compareUnsigned(tree.key, bound) >= 0
                ? tree.with(from(tree.left, bound), tree.right)
                : from(tree.right, bound);
    }

    private static @Nullable Treap join(@Nullable Treap low, @Nullable Treap high) {
        if (low == null || high == null) {
            return low == null ? high : low;
        }
        return low.priority > high.priority
                ? low.with(low.left, join(low.right, high))
                : high.with(join(low, high.left), high.right);
    }

    private Treap with(@Nullable Treap newLeft, @Nullable Treap newRight) {
        return new Treap(key, value, priority, newLeft, newRight);
    }
}

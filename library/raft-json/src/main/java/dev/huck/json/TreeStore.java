package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.btree.CapturedTree;
import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableTree;
import dev.huck.btree.WritableTree;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The tree of a table or an index. Until {@link Machines#of} has seen its field, it has no declared types, and takes the type of its
 * keys from the first key. A capture is thread-safe, and can't be changed.
 */
abstract sealed class TreeStore permits RowStore, IndexStore {
    private String name = "";
    private long nameHash;
    private @Nullable BinaryCodec keyCodec;
    private ReadableTree tree = new CopyOnWriteBTree();

    /** Null before the field is known, and in a capture. */
    private @Nullable Transaction transaction;

    TreeStore() {}

    /** Captures another store, and adds the view that must be released. */
    TreeStore(TreeStore live, List<CapturedTree> views) {
        CapturedTree view = live.liveTree().capture();
        views.add(view);
        name = live.name;
        nameHash = live.nameHash;
        keyCodec = live.keyCodec;
        tree = view;
    }

    /** Gives this store its field's name and type, and an empty tree whose changes a transaction can undo. */
    final void bind(String fieldName, JavaType keyType, Transaction owner) {
        name = fieldName;
        nameHash = Hashes.of(fieldName);
        keyCodec = BinaryCodecs.forKey(keyType);
        transaction = owner;
        tree = owner.newTree();
    }

    /** Replaces the tree by an empty one from the transaction's current factory. */
    final void renewTree() {
        liveTree().clear();
        tree = Objects.requireNonNull(transaction).newTree();
    }

    final String name() {
        return name;
    }

    final long nameHash() {
        return nameHash;
    }

    final @Nullable Transaction transaction() {
        return transaction;
    }

    final ReadableTree tree() {
        return tree;
    }

    final WritableTree liveTree() {
        if (tree instanceof WritableTree live) {
            return live;
        }
        throw new IllegalStateException("a @Read can't change the table " + name + ": mark the method @Write");
    }

    final BinaryCodec keyCodec() {
        return Objects.requireNonNull(keyCodec);
    }

    /** @param version {@link Integer#MAX_VALUE} unless the key is stored */
    final byte[] encodeKey(@Nullable Object key, int version) {
        Objects.requireNonNull(key, "a key can't be null");
        if (keyCodec == null) {
            keyCodec = BinaryCodecs.forKey(ValueCodec.JSON.constructType(BinaryCodecs.classOf(key)));
        }
        return keyCodec.encode(key, version);
    }

    final byte[] encodeKey(@Nullable Object key) {
        return encodeKey(key, Integer.MAX_VALUE);
    }

    /** Returns the tree for a read of a range, on which a waiting call then depends. */
    ReadableTree read(KeyRange range) {
        if (transaction != null) {
            transaction.onRead(this, range);
        }
        return tree;
    }

    /** See {@link Transaction#count}. */
    final void count(long bytes) {
        if (transaction != null) {
            transaction.count(bytes);
        }
    }

    final void onChange(byte[] key) {
        if (transaction != null) {
            transaction.onChange(this, key);
        }
    }
}

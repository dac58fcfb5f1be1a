package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.btree.CopyOnWriteBTree;
import dev.huck.example.clone.btree.ReadableBTree;
import dev.huck.example.clone.command.zset.ScoreCodec;
import dev.huck.example.clone.rdb.RdbOutput;
import dev.huck.example.clone.rdb.RdbStreamWriter;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.HashValue;
import dev.huck.example.clone.store.ListChunk;
import dev.huck.example.clone.store.ListHeader;
import dev.huck.example.clone.store.PackedFields;
import dev.huck.example.clone.store.StoredValue;
import java.util.Arrays;

/** Writes values in the RDB format, element by element. Redis packs small collections itself when it loads them. */
final class RdbValueWriter {
    private RdbValueWriter() {}

    static int type(StoredValue value) {
        return switch (value.kind()) {
            case STRING -> RdbType.STRING;
            case LIST -> RdbType.LIST;
            case HASH -> value.firstFieldDeadline() == ExpiryIndex.NONE ? RdbType.HASH : RdbType.EXPIRING_HASH;
            case SET -> RdbType.SET;
            case ZSET -> RdbType.ZSET;
            case STREAM -> RdbType.STREAM;
        };
    }

    /**
     * Writes the part of an RDB value that follows the type byte.
     *
     * @param elements the live or captured entries of all collections
     */
    static void write(StoredValue value, ReadableBTree elements, RdbOutput out) {
        switch (value.kind()) {
            case STRING -> out.string(value.content());
            case LIST -> {
                long size = ListHeader.of(value.content()).size();
                out.number(size);
                CollectionElementStore.visit(
                        elements, value.collection(), ListChunk.elementVisitor(0, size, out::string));
            }
            case HASH -> hash(value, elements, out);
            case SET, ZSET -> fields(value, elements, out);
            case STREAM -> RdbStreamWriter.write(RdbStreamConverter.load(value, elements), out);
        }
    }

    private static void hash(StoredValue hash, ReadableBTree elements, RdbOutput out) {
        long first = hash.firstFieldDeadline();
        if (first != ExpiryIndex.NONE) {
            out.time(first);
        }
        out.number(HashValue.storedSize(hash, elements));
        HashValue.visitStored(hash, elements, (field, marked, bytes, offset, length) -> {
            if (first != ExpiryIndex.NONE) {
                long deadline = HashValue.storedDeadline(hash, elements, field);
                out.number(deadline == ExpiryIndex.NONE ? 0 : deadline - first + 1);
            }
            out.string(field);
            out.string(bytes, offset, length);
            return true;
        });
    }

    private static void fields(StoredValue value, ReadableBTree elements, RdbOutput out) {
        StoredValue.DataType kind = value.kind();
        CopyOnWriteBTree.EntryVisitor writer = (field, marked, bytes, offset, length) -> {
            out.string(field);
            if (kind == StoredValue.DataType.ZSET) {
                out.score(ScoreCodec.decode(bytes, offset));
            }
            return true;
        };
        if (!value.hasCollection()) {
            PackedFields packed = new PackedFields(value.content());
            out.number(packed.size());
            packed.visit(new byte[0], writer);
            return;
        }
        // Part 0 of the collection holds the fields. A sorted set holds each member a second time in part 1.
        out.number(CollectionElementStore.size(elements, value.collection())
                / (kind == StoredValue.DataType.ZSET ? 2 : 1));
        CollectionElementStore.visit(
                elements,
                value.collection(),
                (key, marked, bytes, offset, length) -> key[0] == 0
                        && writer.entry(Arrays.copyOfRange(key, 1, key.length), marked, bytes, offset, length));
    }
}

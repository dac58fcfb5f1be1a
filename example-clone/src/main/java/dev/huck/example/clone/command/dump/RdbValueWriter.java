package dev.huck.example.clone.command.dump;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.btree.ReadableBTree;
import dev.huck.example.clone.command.stream.RdbStreamConverter;
import dev.huck.example.clone.command.zset.ScoreCodec;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.rdb.RdbOutput;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.rdb.RdbStreamWriter;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.DatabaseContents;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.HashValue;
import dev.huck.example.clone.store.ListChunk;
import dev.huck.example.clone.store.ListHeader;
import dev.huck.example.clone.store.PackedFields;
import dev.huck.example.clone.store.StoredValue;
import java.util.Arrays;
import java.util.function.IntFunction;

/** Writes values in the RDB format, element by element. Redis packs small collections itself when it loads them. */
public final class RdbValueWriter {
    private RdbValueWriter() {}

    /** Returns the oldest format of Redis that holds a value. */
    static RdbFormat oldestFormat(StoredValue value, ReadableBTree elements) {
        if (value.kind() == StoredValue.DataType.STREAM) {
            return RdbStreamConverter.view(value, elements).oldestFormat();
        }
        return value.firstFieldDeadline() == ExpiryIndex.NONE ? RdbFormat.DEFAULT : RdbFormat.REDIS_7_4;
    }

    /** Returns the oldest format of Redis that holds all values. Not for the state machine's thread, because it may read all keys. */
    static RdbFormat oldestFormat(Database.CapturedDatabases data) {
        RdbFormat[] format = {data.hasFieldDeadlines() ? RdbFormat.REDIS_7_4 : RdbFormat.DEFAULT};
        for (DatabaseContents.CapturedContents contents : data.databases().values()) {
            if (contents.mayHaveStreams()) {
                contents.keys().visit(new byte[0], (key, marked, bytes, offset, length) -> {
                    if (marked && StoredValue.kind(bytes[offset]) == StoredValue.DataType.STREAM) {
                        StoredValue stream = StoredValue.decode(Arrays.copyOfRange(bytes, offset, offset + length));
                        format[0] = format[0].atLeast(
                                oldestFormat(stream, contents.elements()).version());
                    }
                    return true;
                });
            }
        }
        return format[0];
    }

    /**
     * Writes an RDB value.
     *
     * @param elements the live or captured entries of all collections
     * @param format must have the types of the value's {@code oldestFormat}
     * @param header writes the given type code, with anything else that precedes the value, and returns the output
     */
    public static void write(
            StoredValue value, ReadableBTree elements, RdbFormat format, IntFunction<RdbOutput> header) {
        switch (value.kind()) {
            case STRING -> header.apply(RdbType.STRING).string(value.content());
            case LIST -> {
                RdbOutput out = header.apply(RdbType.LIST);
                long size = ListHeader.of(value.content()).size();
                out.number(size);
                CollectionElementStore.visit(
                        elements, value.collection(), ListChunk.elementVisitor(0, size, out::string));
            }
            case HASH -> {
                boolean expires = value.firstFieldDeadline() != ExpiryIndex.NONE;
                if (expires && format.isValkey()) {
                    hashOfValkey(value, elements, header.apply(RdbType.EARLY_EXPIRING_HASH));
                } else {
                    hash(value, elements, header.apply(expires ? RdbType.EXPIRING_HASH : RdbType.HASH));
                }
            }
            case SET -> fields(value, elements, header.apply(RdbType.SET));
            case ZSET -> fields(value, elements, header.apply(RdbType.ZSET));
            case STREAM -> {
                RdbStream stream = RdbStreamConverter.view(value, elements);
                int type = RdbStreamWriter.type(stream, format);
                RdbStreamWriter.write(stream, type, header.apply(type));
            }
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

    private static void hashOfValkey(StoredValue hash, ReadableBTree elements, RdbOutput out) {
        out.number(HashValue.storedSize(hash, elements));
        HashValue.visitStored(hash, elements, (field, marked, bytes, offset, length) -> {
            long deadline = HashValue.storedDeadline(hash, elements, field);
            out.string(field);
            out.string(bytes, offset, length);
            out.time(deadline == ExpiryIndex.NONE ? RdbFile.NO_DEADLINE : deadline);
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

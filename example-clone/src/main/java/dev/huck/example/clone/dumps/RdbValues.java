package dev.huck.example.clone.dumps;

import dev.huck.example.clone.data.Chunk;
import dev.huck.example.clone.data.Elements;
import dev.huck.example.clone.data.ListHead;
import dev.huck.example.clone.data.PackedFields;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.rdb.RdbOutput;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.example.clone.rdb.StreamWriter;
import dev.huck.example.clone.sorted.Score;
import dev.huck.example.clone.tree.KeyTree;
import dev.huck.example.clone.tree.SortedEntries;
import java.util.Arrays;

/** Writes values in the RDB format, element by element. Redis packs small collections itself when it loads them. */
final class RdbValues {
    private RdbValues() {}

    static int type(Value.Kind kind) {
        return switch (kind) {
            case STRING -> RdbType.STRING;
            case LIST -> RdbType.LIST;
            case HASH -> RdbType.HASH;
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
    static void write(Value value, SortedEntries elements, RdbOutput out) {
        switch (value.kind()) {
            case STRING -> out.string(value.content());
            case LIST -> {
                long size = ListHead.of(value.content()).size();
                out.number(size);
                Elements.visit(elements, value.collection(), Chunk.taking(0, size, out::string));
            }
            case HASH, SET, ZSET -> fields(value, elements, out);
            case STREAM -> StreamWriter.write(RdbStreams.load(value, elements), out);
        }
    }

    private static void fields(Value value, SortedEntries elements, RdbOutput out) {
        Value.Kind kind = value.kind();
        KeyTree.Visitor writer = (field, marked, bytes, offset, length) -> {
            out.string(field);
            if (kind == Value.Kind.HASH) {
                out.string(bytes, offset, length);
            } else if (kind == Value.Kind.ZSET) {
                out.score(Score.decode(bytes, offset));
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
        out.number(Elements.size(elements, value.collection()) / (kind == Value.Kind.ZSET ? 2 : 1));
        Elements.visit(
                elements,
                value.collection(),
                (key, marked, bytes, offset, length) -> key[0] == 0
                        && writer.entry(Arrays.copyOfRange(key, 1, key.length), marked, bytes, offset, length));
    }
}

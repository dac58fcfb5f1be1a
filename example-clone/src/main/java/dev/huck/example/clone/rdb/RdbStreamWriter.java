package dev.huck.example.clone.rdb;

import dev.huck.example.clone.rdb.RdbStream.RdbConsumerGroup;
import dev.huck.example.clone.rdb.RdbStream.RdbIdmp;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Writes a stream in the encoding that {@link RdbStreamReader} describes, with one node in memory at a time. */
public final class RdbStreamWriter {
    // The size limits of a stream node, equal to the defaults of Redis.
    private static final int MAX_NODE_ENTRIES = 100;
    private static final int MAX_NODE_BYTES = 4_096;

    private static final RdbIdmp NO_IDMP =
            new RdbIdmp(RdbIdmp.DEFAULT_SECONDS, RdbIdmp.DEFAULT_MAX_SIZE, RdbSequence.of(List.of()), 0, 0);

    private RdbStreamWriter() {}

    /** Returns the oldest type code that holds a stream, except for active times that the format does not keep. */
    public static int type(RdbStream stream, RdbFormat format) {
        RdbFormat needed = stream.oldestFormat();
        if (needed.equals(RdbFormat.DEFAULT)) {
            return format.keepsActiveTimes() && stream.hasActiveTimes() ? RdbType.STREAM_OF_7_2 : RdbType.STREAM;
        }
        return needed.equals(RdbFormat.REDIS_8_6) ? RdbType.STREAM_OF_8_6 : RdbType.STREAM_OF_8_8;
    }

    /** Writes the part of a stream value that follows the type byte. The entries are read twice, because the number of nodes comes first. */
    public static void write(RdbStream stream, int type, RdbOutput out) {
        long[] nodes = {0};
        RdbStreamId[] first = {RdbStreamId.ZERO};
        forEachNode(stream.entries(), node -> {
            if (nodes[0]++ == 0) {
                first[0] = node.get(0).id();
            }
        });
        out.number(nodes[0]);
        forEachNode(stream.entries(), node -> {
            out.number(2 * Long.BYTES);
            rawId(node.get(0).id(), out);
            out.string(pack(node));
        });
        out.number(stream.entries().size());
        id(stream.last(), out);
        id(first[0], out);
        id(stream.maxDeleted(), out);
        out.number(stream.added());
        write(stream.groups(), out, group -> group(group, type, out));
        if (type >= RdbType.STREAM_OF_8_6) {
            idmp(Objects.requireNonNullElse(stream.idmp(), NO_IDMP), out);
        }
    }

    private static <T> void write(RdbSequence<T> elements, RdbOutput out, Consumer<T> writer) {
        out.number(elements.size());
        elements.forEach(writer);
    }

    private static void forEachNode(RdbSequence<RdbStreamEntry> entries, Consumer<List<RdbStreamEntry>> action) {
        List<RdbStreamEntry> node = new ArrayList<>();
        long[] bytes = {0};
        entries.forEach(entry -> {
            node.add(entry);
            for (byte[] word : entry.words()) {
                bytes[0] += word.length;
            }
            if (node.size() == MAX_NODE_ENTRIES || bytes[0] >= MAX_NODE_BYTES) {
                action.accept(node);
                node.clear();
                bytes[0] = 0;
            }
        });
        if (!node.isEmpty()) {
            action.accept(node);
        }
    }

    private static byte[] pack(List<RdbStreamEntry> node) {
        RdbStreamEntry first = node.get(0);
        Listpack.ListpackBuilder pack = new Listpack.ListpackBuilder();
        pack.number(node.size());
        pack.number(0);
        pack.number(first.words().size() / 2);
        for (int i = 0; i < first.words().size(); i += 2) {
            pack.string(first.words().get(i));
        }
        pack.number(0);
        for (RdbStreamEntry entry : node) {
            List<byte[]> words = entry.words();
            boolean areSame = haveSameFields(first.words(), words);
            pack.number(areSame ? RdbStreamReader.SAME_FIELDS : 0);
            pack.number(entry.id().millis() - first.id().millis());
            pack.number(entry.id().sequence() - first.id().sequence());
            if (areSame) {
                for (int i = 1; i < words.size(); i += 2) {
                    pack.string(words.get(i));
                }
            } else {
                pack.number(words.size() / 2);
                words.forEach(pack::string);
            }
            pack.number(3L + (areSame ? words.size() / 2 : words.size() + 1));
        }
        return pack.build();
    }

    private static boolean haveSameFields(List<byte[]> some, List<byte[]> others) {
        boolean areSame = some.size() == others.size();
        for (int i = 0; areSame && i < some.size(); i += 2) {
            areSame = Arrays.equals(some.get(i), others.get(i));
        }
        return areSame;
    }

    private static void group(RdbConsumerGroup group, int type, RdbOutput out) {
        out.string(group.name());
        id(group.last(), out);
        out.number(group.read());
        write(group.pending(), out, pending -> {
            rawId(pending.id(), out);
            out.littleEndian(pending.delivered(), Long.BYTES);
            out.number(pending.deliveries());
        });
        write(group.consumers(), out, consumer -> {
            out.string(consumer.name());
            out.littleEndian(consumer.seen(), Long.BYTES);
            if (type >= RdbType.STREAM_OF_7_2) {
                out.littleEndian(consumer.active(), Long.BYTES);
            }
            write(consumer.pending(), out, id -> rawId(id, out));
        });
        if (type >= RdbType.STREAM_OF_8_8) {
            write(group.released(), out, id -> rawId(id, out));
        }
    }

    private static void idmp(RdbIdmp idmp, RdbOutput out) {
        out.number(idmp.seconds());
        out.number(idmp.maxSize());
        write(idmp.producers(), out, producer -> {
            out.string(producer.name());
            write(producer.ids(), out, each -> {
                out.string(each.name());
                id(each.entry(), out);
            });
        });
        out.number(idmp.added());
        out.number(idmp.duplicates());
    }

    private static void id(RdbStreamId id, RdbOutput out) {
        out.number(id.millis());
        out.number(id.sequence());
    }

    private static void rawId(RdbStreamId id, RdbOutput out) {
        out.bigEndian(id.millis(), Long.BYTES);
        out.bigEndian(id.sequence(), Long.BYTES);
    }
}

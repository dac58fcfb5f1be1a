package dev.huck.example.clone.rdb;

import dev.huck.example.clone.rdb.RdbStream.RdbConsumer;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumerGroup;
import dev.huck.example.clone.rdb.RdbStream.RdbPendingEntry;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Writes a stream in the encoding that {@link RdbStreamReader} describes. */
public final class RdbStreamWriter {
    // The size limits of a stream node, equal to the defaults of Redis.
    private static final int MAX_NODE_ENTRIES = 100;
    private static final int MAX_NODE_BYTES = 4_096;

    private RdbStreamWriter() {}

    /** Returns the oldest type code that holds all data of a stream. */
    public static int type(RdbStream stream, RdbFormat format) {
        return format.keepsActiveTimes() && stream.hasActiveTimes() ? RdbType.STREAM_OF_7_2 : RdbType.STREAM;
    }

    /** Writes the part of a stream value that follows the type byte. */
    public static void write(RdbStream stream, int type, RdbOutput out) {
        List<List<RdbStreamEntry>> nodes = nodes(stream.entries());
        out.number(nodes.size());
        for (List<RdbStreamEntry> node : nodes) {
            out.number(2 * Long.BYTES);
            rawId(node.get(0).id(), out);
            out.string(pack(node));
        }
        out.number(stream.entries().size());
        id(stream.last(), out);
        id(nodes.isEmpty() ? RdbStreamId.ZERO : stream.entries().get(0).id(), out);
        id(stream.maxDeleted(), out);
        out.number(stream.added());
        out.number(stream.groups().size());
        boolean hasActiveTimes = type >= RdbType.STREAM_OF_7_2;
        stream.groups().forEach(group -> group(group, hasActiveTimes, out));
    }

    private static List<List<RdbStreamEntry>> nodes(List<RdbStreamEntry> entries) {
        List<List<RdbStreamEntry>> nodes = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int to = 1; to <= entries.size(); to++) {
            for (byte[] word : entries.get(to - 1).words()) {
                bytes += word.length;
            }
            if (to == entries.size() || to - from == MAX_NODE_ENTRIES || bytes >= MAX_NODE_BYTES) {
                nodes.add(entries.subList(from, to));
                from = to;
                bytes = 0;
            }
        }
        return nodes;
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

    private static void group(RdbConsumerGroup group, boolean hasActiveTimes, RdbOutput out) {
        out.string(group.name());
        id(group.last(), out);
        out.number(group.read());
        List<RdbPendingEntry> all = group.consumers().stream()
                .flatMap(consumer -> consumer.pending().stream())
                .sorted(Comparator.comparing(RdbPendingEntry::id))
                .toList();
        out.number(all.size());
        for (RdbPendingEntry pending : all) {
            rawId(pending.id(), out);
            out.littleEndian(pending.delivered(), Long.BYTES);
            out.number(pending.deliveries());
        }
        out.number(group.consumers().size());
        for (RdbConsumer consumer : group.consumers()) {
            out.string(consumer.name());
            out.littleEndian(consumer.seen(), Long.BYTES);
            if (hasActiveTimes) {
                out.littleEndian(consumer.active(), Long.BYTES);
            }
            out.number(consumer.pending().size());
            consumer.pending().forEach(pending -> rawId(pending.id(), out));
        }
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

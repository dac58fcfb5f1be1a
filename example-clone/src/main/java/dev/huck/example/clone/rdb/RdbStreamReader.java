package dev.huck.example.clone.rdb;

import dev.huck.example.clone.rdb.RdbStream.RdbConsumer;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumerGroup;
import dev.huck.example.clone.rdb.RdbStream.RdbPendingEntry;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads a stream in the RDB format. The entries are stored in nodes, and each node is a listpack that starts with the
 * field names that most of its entries share. An entry's ID is stored as an offset from the ID of its node.
 */
final class RdbStreamReader {
    // The flag bits of a stream entry.
    private static final int DELETED = 1;
    static final int SAME_FIELDS = 2;

    private final RdbInput in;
    private final int type;
    private final List<RdbStreamEntry> entries = new ArrayList<>();

    RdbStreamReader(RdbInput in, int type) {
        this.in = in;
        this.type = type;
    }

    RdbStream read(RdbValueSink sink) throws IOException {
        in.limit(); // The size is limited because a stream, unlike other values, is held in memory as a whole.
        for (long left = in.count(); left > 0; left--) {
            ByteBuffer id = ByteBuffer.wrap(in.string());
            check(id.remaining() == 2 * Long.BYTES);
            node(new RdbStreamId(id.getLong(), id.getLong()), new Listpack(in.string()));
        }
        long length = in.count();
        if (length != entries.size()) {
            sink.wrongStreamLength(length, entries.size());
        }
        RdbStreamId last = id();
        check(newest().compareTo(last) <= 0);
        RdbStreamId maxDeleted = RdbStreamId.ZERO;
        long added = entries.size();
        if (type != RdbType.STREAM_OF_5_0) {
            id(); // Skip the ID of the first entry.
            maxDeleted = id();
            long storedAdded = in.count();
            check(storedAdded >= Math.min(length, entries.size()));
            added = Math.max(added, storedAdded);
        }
        List<RdbConsumerGroup> groups = new ArrayList<>();
        Set<ByteBuffer> names = new HashSet<>();
        for (long left = in.count(); left > 0; left--) {
            groups.add(group(name(names), last));
        }
        if (type >= RdbType.STREAM_OF_8_6) {
            skipProducers();
        }
        return new RdbStream(entries, last, maxDeleted, added, groups);
    }

    /** Skips the deduplication state of {@code XADD IDMP}, which the clone lacks. */
    private void skipProducers() throws IOException {
        in.number(); // Skip the retention time.
        in.number(); // Skip the maximum number of remembered IDs.
        for (long producers = in.count(); producers > 0; producers--) {
            in.counted(in.string());
            for (long left = in.count(); left > 0; left--) {
                in.counted(in.string());
                id();
            }
        }
        in.number(); // Skip the count of added entries.
        in.number(); // Skip the count of dropped duplicates.
    }

    private RdbStreamId newest() {
        return entries.isEmpty()
                ? RdbStreamId.ZERO
                : entries.get(entries.size() - 1).id();
    }

    private void node(RdbStreamId base, Listpack node) throws RdbException {
        long count = node.number();
        node.number(); // Skip the count of deleted entries.
        List<byte[]> fields = new ArrayList<>();
        for (long left = node.number(); left > 0; left--) {
            fields.add(in.counted(node.next()));
        }
        check(node.number() == 0);
        while (node.hasNext()) {
            long flags = node.number();
            RdbStreamId id = new RdbStreamId(base.millis() + node.number(), base.sequence() + node.number());
            List<byte[]> words = words(node, fields, (flags & SAME_FIELDS) != 0);
            node.number(); // Skip the entry's element count, which exists for reading backwards.
            if ((flags & DELETED) == 0) {
                check(!words.isEmpty() && newest().compareTo(id) < 0);
                entries.add(new RdbStreamEntry(id, words));
                count--;
            }
        }
        check(count == 0);
    }

    private List<byte[]> words(Listpack node, List<byte[]> fields, boolean areSame) throws RdbException {
        List<byte[]> words = new ArrayList<>();
        long count = areSame ? fields.size() : node.number();
        for (int i = 0; i < count; i++) {
            words.add(in.counted(areSame ? fields.get(i) : node.next()));
            words.add(in.counted(node.next()));
        }
        return words;
    }

    private byte[] name(Set<ByteBuffer> others) throws IOException {
        byte[] name = in.counted(in.string());
        check(others.add(ByteBuffer.wrap(name)));
        return name;
    }

    private RdbConsumerGroup group(byte[] name, RdbStreamId lastOfStream) throws IOException {
        RdbStreamId last = id();
        long read = type == RdbType.STREAM_OF_5_0 ? estimateEntriesRead(last, lastOfStream) : in.number();
        check(read >= RdbStream.UNKNOWN);
        Map<RdbStreamId, RdbPendingEntry> unowned = new TreeMap<>();
        for (long left = in.count(); left > 0; left--) {
            RdbPendingEntry pending = new RdbPendingEntry(rawId(), in.littleEndian(Long.BYTES), in.count());
            check(unowned.put(pending.id(), pending) == null);
        }
        List<RdbConsumer> consumers = new ArrayList<>();
        Set<ByteBuffer> names = new HashSet<>();
        for (long left = in.count(); left > 0; left--) {
            consumers.add(consumer(name(names), unowned));
        }
        if (type >= RdbType.STREAM_OF_8_8 && in.count() > 0) {
            throw RdbException.unsupported("entries that XNACK has released: claim or acknowledge them first");
        }
        check(unowned.isEmpty());
        return new RdbConsumerGroup(name, last, read, consumers);
    }

    /**
     * Derives how many entries a group has read. Redis before 7.0 did not store this count, so it is known only at
     * either end of the stream.
     */
    private long estimateEntriesRead(RdbStreamId last, RdbStreamId lastOfStream) {
        if (entries.isEmpty() || last.equals(lastOfStream)) {
            return entries.size();
        }
        int order = last.compareTo(entries.get(0).id());
        return order < 0 ? 0 : order == 0 ? 1 : RdbStream.UNKNOWN;
    }

    private RdbConsumer consumer(byte[] name, Map<RdbStreamId, RdbPendingEntry> unowned) throws IOException {
        long seen = in.littleEndian(Long.BYTES);
        long active = type >= RdbType.STREAM_OF_7_2 ? in.littleEndian(Long.BYTES) : seen;
        List<RdbPendingEntry> own = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            RdbPendingEntry pending = unowned.remove(rawId());
            if (pending == null) {
                throw damaged();
            }
            own.add(pending);
        }
        return new RdbConsumer(name, seen, active, own);
    }

    private RdbStreamId id() throws IOException {
        return new RdbStreamId(in.number(), in.number());
    }

    private RdbStreamId rawId() throws IOException {
        return new RdbStreamId(in.bigEndian(Long.BYTES), in.bigEndian(Long.BYTES));
    }

    private static void check(boolean isValid) throws RdbException {
        if (!isValid) {
            throw damaged();
        }
    }

    private static RdbException damaged() {
        return RdbException.damaged("an inconsistent stream");
    }
}

package dev.huck.example.clone.rdb;

import dev.huck.btree.CopyOnWriteBTree;
import dev.huck.example.clone.rdb.RdbStream.RdbIdempotentId;
import dev.huck.example.clone.rdb.RdbStream.RdbIdmp;
import dev.huck.example.clone.rdb.RdbStream.RdbPendingEntry;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
    private final RdbStreamSink sink;
    private final RdbStreamPieces pieces;

    /** The delivery times and counts of a group's pending entries, until their consumers follow. A tree packs them closely. */
    private @Nullable CopyOnWriteBTree unowned;

    private long length;
    private RdbStreamId oldest = RdbStreamId.ZERO;
    private RdbStreamId newest = RdbStreamId.ZERO;

    RdbStreamReader(RdbInput in, int type, RdbStreamSink sink) {
        this.in = in;
        this.type = type;
        this.sink = sink;
        pieces = new RdbStreamPieces(sink);
    }

    void read() throws IOException {
        if (!sink.acceptsStreamPieces()) {
            in.limit();
        }
        for (long left = in.count(); left > 0; left--) {
            ByteBuffer id = ByteBuffer.wrap(in.string());
            check(id.remaining() == 2 * Long.BYTES);
            node(new RdbStreamId(id.getLong(), id.getLong()), new Listpack(in.string()));
        }
        long storedLength = in.count();
        if (storedLength != length) {
            sink.wrongStreamLength(storedLength, length);
        }
        RdbStreamId last = id();
        check(newest.compareTo(last) <= 0);
        RdbStreamId maxDeleted = RdbStreamId.ZERO;
        long added = length;
        if (type != RdbType.STREAM_OF_5_0) {
            id(); // Skip the ID of the first entry.
            maxDeleted = id();
            long storedAdded = in.count();
            check(storedAdded >= Math.min(storedLength, length));
            added = Math.max(added, storedAdded);
        }
        pieces.setHistory(last, maxDeleted, added);
        Set<ByteBuffer> names = new HashSet<>();
        for (long left = in.count(); left > 0; left--) {
            group(name(names), last);
        }
        if (type >= RdbType.STREAM_OF_8_6) {
            finishWithProducers(sink.acceptsStreamsOfRedis8());
        } else {
            pieces.finish(0, 0);
        }
    }

    /** Reads the state of {@code XADD IDMP}, which ends the stream. */
    private void finishWithProducers(boolean isKept) throws IOException {
        long seconds = in.number();
        long maxSize = in.number();
        if (isKept) {
            check(seconds >= 1
                    && seconds <= RdbIdmp.MAX_SECONDS
                    && maxSize >= 1
                    && maxSize <= RdbIdmp.LARGEST_MAX_SIZE);
            pieces.setIdmpLimits(seconds, maxSize);
        }
        for (long producers = in.count(); producers > 0; producers--) {
            byte[] producer = in.counted(in.string());
            if (isKept) {
                pieces.addProducer(producer);
            }
            for (long left = in.count(); left > 0; left--) {
                RdbIdempotentId id = new RdbIdempotentId(in.counted(in.string()), id());
                if (isKept) {
                    in.counted(producer); // The clone stores the name with each ID.
                    pieces.addIdempotentId(id);
                }
            }
        }
        long added = in.number();
        long duplicates = in.number();
        pieces.finish(isKept ? added : 0, isKept ? duplicates : 0);
    }

    private void node(RdbStreamId base, Listpack node) throws IOException {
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
                check(!words.isEmpty() && newest.compareTo(id) < 0);
                pieces.addEntry(new RdbStreamEntry(id, words));
                oldest = length++ == 0 ? id : oldest;
                newest = id;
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

    private void group(byte[] name, RdbStreamId lastOfStream) throws IOException {
        RdbStreamId last = id();
        long read = type == RdbType.STREAM_OF_5_0 ? estimateEntriesRead(last, lastOfStream) : in.number();
        check(read >= RdbStream.UNKNOWN);
        pieces.addGroup(name, last, read);
        for (long left = in.count(); left > 0; left--) {
            if (unowned == null) {
                unowned = new CopyOnWriteBTree();
            }
            byte[] id = in.bytes(2 * Long.BYTES);
            byte[] delivery = ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(in.littleEndian(Long.BYTES))
                    .putLong(in.count())
                    .array();
            check(unowned.get(id) == null);
            unowned.put(id, delivery);
        }
        Set<ByteBuffer> names = new HashSet<>();
        for (long left = in.count(); left > 0; left--) {
            consumer(name, name(names));
        }
        for (long left = type >= RdbType.STREAM_OF_8_8 ? in.count() : 0; left > 0; left--) {
            if (!sink.acceptsStreamsOfRedis8()) {
                throw RdbException.unsupported("entries that XNACK has released: claim or acknowledge them first");
            }
            in.counted(name);
            pieces.addPending(nextPending(), true);
        }
        check(unowned == null || unowned.size() == 0);
    }

    /**
     * Derives how many entries a group has read. Redis before 7.0 did not store this count, so it is known only at
     * either end of the stream.
     */
    private long estimateEntriesRead(RdbStreamId last, RdbStreamId lastOfStream) {
        if (length == 0 || last.equals(lastOfStream)) {
            return length;
        }
        int order = last.compareTo(oldest);
        return order < 0 ? 0 : order == 0 ? 1 : RdbStream.UNKNOWN;
    }

    private void consumer(byte[] group, byte[] name) throws IOException {
        long seen = in.littleEndian(Long.BYTES);
        pieces.addConsumer(name, seen, type >= RdbType.STREAM_OF_7_2 ? in.littleEndian(Long.BYTES) : seen);
        for (long left = in.count(); left > 0; left--) {
            if (sink.acceptsStreamsOfRedis8()) { // The clone stores the names with each pending entry.
                in.counted(group);
                in.counted(name);
            }
            pieces.addPending(nextPending(), false);
        }
    }

    /** Reads the ID of a pending entry that has had no owner so far. */
    private RdbPendingEntry nextPending() throws IOException {
        ByteBuffer id = ByteBuffer.wrap(in.bytes(2 * Long.BYTES));
        byte[] stored = unowned == null ? null : unowned.remove(id.array());
        if (stored == null) {
            throw damaged();
        }
        ByteBuffer delivery = ByteBuffer.wrap(stored);
        return new RdbPendingEntry(new RdbStreamId(id.getLong(), id.getLong()), delivery.getLong(), delivery.getLong());
    }

    private RdbStreamId id() throws IOException {
        return new RdbStreamId(in.number(), in.number());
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

package dev.huck.example.clone.rdb;

import dev.huck.example.clone.rdb.RdbStream.RdbConsumer;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumerGroup;
import dev.huck.example.clone.rdb.RdbStream.RdbIdempotentId;
import dev.huck.example.clone.rdb.RdbStream.RdbIdmp;
import dev.huck.example.clone.rdb.RdbStream.RdbPendingEntry;
import dev.huck.example.clone.rdb.RdbStream.RdbProducer;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the parts of a stream in the order of the RDB format, and passes them to a sink in pieces of a bounded size. */
final class RdbStreamPieces {
    private static final long PIECE_BYTES = 128 << 10;

    /** What a part or a word counts in addition to its length. */
    private static final int OVERHEAD_BYTES = 16;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Group(
            byte[] name,
            RdbStreamId last,
            long read,
            List<RdbPendingEntry> pending,
            List<Consumer> consumers,
            List<RdbStreamId> released) {
        Group(byte[] name, RdbStreamId last, long read) {
            this(name, last, read, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }

        RdbConsumerGroup build() {
            pending.sort(Comparator.comparing(RdbPendingEntry::id));
            List<RdbConsumer> built = consumers.stream()
                    .map(each -> new RdbConsumer(each.name, each.seen, each.active, RdbSequence.of(each.pending)))
                    .toList();
            return new RdbConsumerGroup(
                    name, last, read, RdbSequence.of(pending), RdbSequence.of(built), RdbSequence.of(released));
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Consumer(byte[] name, long seen, long active, List<RdbStreamId> pending) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Producer(byte[] name, List<RdbIdempotentId> ids) {}

    private final RdbStreamSink sink;
    private final long maxBytes;
    private List<RdbStreamEntry> entries = new ArrayList<>();
    private List<Group> groups = new ArrayList<>();
    private List<Producer> producers = new ArrayList<>();
    private long bytes;

    private RdbStreamId last = RdbStreamId.ZERO;
    private RdbStreamId maxDeleted = RdbStreamId.ZERO;
    private long added;
    private long idmpSeconds = RdbIdmp.DEFAULT_SECONDS;
    private long idmpMaxSize = RdbIdmp.DEFAULT_MAX_SIZE;

    RdbStreamPieces(RdbStreamSink sink) {
        this.sink = sink;
        maxBytes = sink.acceptsStreamPieces() ? PIECE_BYTES : Long.MAX_VALUE;
    }

    void addEntry(RdbStreamEntry entry) throws IOException {
        reserve(entry.words().stream()
                .mapToLong(word -> word.length + OVERHEAD_BYTES)
                .sum());
        entries.add(entry);
        last = entry.id();
        added++;
    }

    void setHistory(RdbStreamId highest, RdbStreamId deleted, long everAdded) {
        last = highest;
        maxDeleted = deleted;
        added = everAdded;
    }

    void addGroup(byte[] name, RdbStreamId lastDelivered, long read) throws IOException {
        reserve(name.length);
        groups.add(new Group(name, lastDelivered, read));
    }

    void addConsumer(byte[] name, long seen, long active) throws IOException {
        reserve(name.length);
        lastOf(groups).consumers.add(new Consumer(name, seen, active, new ArrayList<>()));
    }

    /** Adds a pending entry to the last group, for its last consumer unless the entry is released. */
    void addPending(RdbPendingEntry entry, boolean isReleased) throws IOException {
        reserve(2L * OVERHEAD_BYTES);
        Group group = lastOf(groups);
        group.pending.add(entry);
        (isReleased ? group.released : lastOf(group.consumers).pending).add(entry.id());
    }

    void setIdmpLimits(long seconds, long maxSize) {
        idmpSeconds = seconds;
        idmpMaxSize = maxSize;
    }

    void addProducer(byte[] name) throws IOException {
        reserve(name.length);
        producers.add(new Producer(name, new ArrayList<>()));
    }

    void addIdempotentId(RdbIdempotentId id) throws IOException {
        reserve(id.name().length);
        lastOf(producers).ids.add(id);
    }

    /** Begins another piece if this one is full. That piece repeats the parts that the next one may belong to. */
    private void reserve(long length) throws IOException {
        if (bytes >= maxBytes) {
            finish(0, 0);
            bytes = 0;
            entries = new ArrayList<>();
            if (!groups.isEmpty()) {
                Group full = lastOf(groups);
                groups = new ArrayList<>(List.of(new Group(full.name, full.last, full.read)));
                if (!full.consumers.isEmpty()) {
                    Consumer open = lastOf(full.consumers);
                    lastOf(groups).consumers.add(new Consumer(open.name, open.seen, open.active, new ArrayList<>()));
                }
            }
            if (!producers.isEmpty()) {
                producers = new ArrayList<>(List.of(new Producer(lastOf(producers).name, new ArrayList<>())));
            }
        }
        bytes += length + OVERHEAD_BYTES;
    }

    /** Passes on the current piece, with the counts of {@code XADD IDMP} that end a stream. */
    void finish(long idmpAdded, long idmpDuplicates) throws IOException {
        List<RdbProducer> withIds = producers.stream()
                .filter(each -> !each.ids.isEmpty())
                .map(each -> new RdbProducer(each.name, RdbSequence.of(each.ids)))
                .toList();
        RdbIdmp idmp = new RdbIdmp(idmpSeconds, idmpMaxSize, RdbSequence.of(withIds), idmpAdded, idmpDuplicates);
        sink.stream(new RdbStream(
                RdbSequence.of(entries),
                last,
                maxDeleted,
                added,
                RdbSequence.of(groups.stream().map(Group::build).toList()),
                idmp.affectsCommands() || idmpAdded != 0 || idmpDuplicates != 0 ? idmp : null));
    }

    private static <T> T lastOf(List<T> list) {
        return list.get(list.size() - 1);
    }
}

package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.btree.BTreePrefixView;
import dev.huck.example.clone.btree.ReadableBTree;
import dev.huck.example.clone.command.stream.ConsumerGroup;
import dev.huck.example.clone.command.stream.StreamEntry;
import dev.huck.example.clone.command.stream.StreamId;
import dev.huck.example.clone.command.stream.StreamValue;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumer;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumerGroup;
import dev.huck.example.clone.rdb.RdbStream.RdbPendingEntry;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import dev.huck.example.clone.rdb.RdbStreamId;
import dev.huck.example.clone.store.CollectionElementStore;
import dev.huck.example.clone.store.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Converts streams between the representation of the clone and that of the RDB format. */
final class RdbStreamConverter {
    private RdbStreamConverter() {}

    /**
     * Creates a stream from RDB data, and returns the content to store at its key.
     *
     * @param keepsActiveTimes false under the command versions in which a consumer has only one time
     */
    static byte[] store(RdbStream data, CollectionElementStore elements, boolean keepsActiveTimes) {
        StreamValue stream = StreamValue.create(elements);
        data.entries().forEach(entry -> stream.append(new StreamEntry(id(entry.id()), entry.words())));
        stream.setHistory(id(data.last()), data.added(), id(data.maxDeleted()));
        for (RdbConsumerGroup each : data.groups()) {
            ConsumerGroup group = stream.createGroup(each.name(), id(each.last()), each.read());
            for (RdbConsumer consumer : each.consumers()) {
                long active = keepsActiveTimes ? consumer.active() : consumer.seen();
                group.putConsumer(new ConsumerGroup.GroupConsumer(consumer.name(), consumer.seen(), active));
                for (RdbPendingEntry pending : consumer.pending()) {
                    group.putPending(new ConsumerGroup.PendingEntry(
                            id(pending.id()), consumer.name(), pending.delivered(), pending.deliveries()));
                }
            }
        }
        return stream.content();
    }

    /** Reads a whole stream. This method works on a copy, because the stream classes can't read a captured view. */
    static RdbStream load(StoredValue value, ReadableBTree elements) {
        CollectionElementStore own = new CollectionElementStore();
        long collection = own.create();
        BTreePrefixView copy = own.collection(collection);
        CollectionElementStore.visit(elements, value.collection(), (key, marked, bytes, offset, length) -> {
            copy.put(key, Arrays.copyOfRange(bytes, offset, offset + length));
            return true;
        });
        StreamValue stream =
                StreamValue.of(own, value.withCollection(collection).content());
        return new RdbStream(
                stream.range(StreamId.MIN, StreamId.MAX, Long.MAX_VALUE).stream()
                        .map(entry -> new RdbStreamEntry(id(entry.id()), entry.words()))
                        .toList(),
                id(stream.lastId()),
                id(stream.lastDeleted()),
                stream.added(),
                stream.groups().stream().map(RdbStreamConverter::group).toList());
    }

    private static RdbConsumerGroup group(ConsumerGroup group) {
        List<RdbConsumer> consumers = new ArrayList<>();
        for (ConsumerGroup.GroupConsumer consumer : group.consumers()) {
            List<RdbPendingEntry> own = group.pending(consumer.name(), StreamId.MIN, Long.MAX_VALUE).stream()
                    .map(pending -> new RdbPendingEntry(id(pending.id()), pending.delivered(), pending.deliveries()))
                    .toList();
            consumers.add(new RdbConsumer(consumer.name(), consumer.seen(), consumer.active(), own));
        }
        return new RdbConsumerGroup(group.name(), id(group.lastDelivered()), group.entriesRead(), consumers);
    }

    private static StreamId id(RdbStreamId id) {
        return new StreamId(id.millis(), id.sequence());
    }

    private static RdbStreamId id(StreamId id) {
        return new RdbStreamId(id.millis(), id.sequence());
    }
}

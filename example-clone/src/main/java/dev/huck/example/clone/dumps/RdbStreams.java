package dev.huck.example.clone.dumps;

import dev.huck.example.clone.data.Elements;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.rdb.EntryId;
import dev.huck.example.clone.rdb.StreamData;
import dev.huck.example.clone.rdb.StreamData.Consumer;
import dev.huck.example.clone.rdb.StreamData.Entry;
import dev.huck.example.clone.rdb.StreamData.Group;
import dev.huck.example.clone.rdb.StreamData.Pending;
import dev.huck.example.clone.streams.StreamEntry;
import dev.huck.example.clone.streams.StreamGroup;
import dev.huck.example.clone.streams.StreamId;
import dev.huck.example.clone.streams.StreamValue;
import dev.huck.example.clone.tree.Region;
import dev.huck.example.clone.tree.SortedEntries;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Converts streams between the representation of the clone and that of the RDB format. */
final class RdbStreams {
    private RdbStreams() {}

    /** Creates a stream from RDB data, and returns the content to store at its key. */
    static byte[] store(StreamData data, Elements elements) {
        StreamValue stream = StreamValue.create(elements);
        data.entries().forEach(entry -> stream.append(new StreamEntry(id(entry.id()), entry.words())));
        stream.setHistory(id(data.last()), data.added(), id(data.maxDeleted()));
        for (Group each : data.groups()) {
            StreamGroup group = stream.createGroup(each.name(), id(each.last()), each.read());
            for (Consumer consumer : each.consumers()) {
                group.putConsumer(consumer.name(), consumer.seen());
                for (Pending pending : consumer.pending()) {
                    group.putPending(new StreamGroup.Pending(
                            id(pending.id()), consumer.name(), pending.delivered(), pending.deliveries()));
                }
            }
        }
        return stream.content();
    }

    /** Reads a whole stream. This method works on a copy, because the stream classes can't read a captured view. */
    static StreamData load(Value value, SortedEntries elements) {
        Elements own = new Elements();
        long collection = own.create();
        Region copy = own.collection(collection);
        Elements.visit(elements, value.collection(), (key, marked, bytes, offset, length) -> {
            copy.put(key, Arrays.copyOfRange(bytes, offset, offset + length));
            return true;
        });
        StreamValue stream =
                StreamValue.of(own, value.withCollection(collection).content());
        return new StreamData(
                stream.range(StreamId.MIN, StreamId.MAX, Long.MAX_VALUE).stream()
                        .map(entry -> new Entry(id(entry.id()), entry.words()))
                        .toList(),
                id(stream.lastId()),
                id(stream.lastDeleted()),
                stream.added(),
                stream.groups().stream().map(RdbStreams::group).toList());
    }

    private static Group group(StreamGroup group) {
        List<Consumer> consumers = new ArrayList<>();
        for (StreamGroup.Consumer consumer : group.consumers()) {
            List<Pending> own = group.pending(consumer.name(), StreamId.MIN, Long.MAX_VALUE).stream()
                    .map(pending -> new Pending(id(pending.id()), pending.delivered(), pending.deliveries()))
                    .toList();
            consumers.add(new Consumer(consumer.name(), consumer.seen(), own));
        }
        return new Group(group.name(), id(group.lastDelivered()), group.read(), consumers);
    }

    private static StreamId id(EntryId id) {
        return new StreamId(id.millis(), id.sequence());
    }

    private static EntryId id(StreamId id) {
        return new EntryId(id.millis(), id.sequence());
    }
}

package dev.huck.example.clone.command.stream;

import dev.huck.btree.ReadableBTree;
import dev.huck.example.clone.command.stream.ConsumerGroup.GroupConsumer;
import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import dev.huck.example.clone.rdb.RdbSequence;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumer;
import dev.huck.example.clone.rdb.RdbStream.RdbConsumerGroup;
import dev.huck.example.clone.rdb.RdbStream.RdbIdempotentId;
import dev.huck.example.clone.rdb.RdbStream.RdbIdmp;
import dev.huck.example.clone.rdb.RdbStream.RdbPendingEntry;
import dev.huck.example.clone.rdb.RdbStream.RdbProducer;
import dev.huck.example.clone.rdb.RdbStream.RdbStreamEntry;
import dev.huck.example.clone.rdb.RdbStreamId;
import dev.huck.example.clone.store.StoredValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts streams between the representation of the clone and that of the RDB format. */
public final class RdbStreamConverter {
    private RdbStreamConverter() {}

    /**
     * Adds a piece of RDB data to a stream, whose content the caller must then store.
     *
     * @param keepsActiveTimes false under the command versions in which a consumer has only one time
     */
    public static void add(RdbStream piece, StreamValue stream, boolean keepsActiveTimes) {
        add(piece, stream, keepsActiveTimes, StreamEffects.NONE);
    }

    /** @param effects receives the new groups, consumers and pending entries */
    static void add(RdbStream piece, StreamValue stream, boolean keepsActiveTimes, StreamEffects effects) {
        piece.entries().forEach(entry -> stream.append(new StreamEntry(id(entry.id()), entry.words())));
        stream.setHistory(id(piece.last()), piece.added(), id(piece.maxDeleted()));
        piece.groups().forEach(each -> {
            ConsumerGroup group = stream.group(each.name());
            if (group == null) {
                group = stream.createGroup(each.name(), id(each.last()), each.read());
                effects.describeXgroup("CREATE", each.name(), id(each.last()).toString(), "ENTRIESREAD", each.read());
            }
            group.describeChanges(effects);
            add(each, group, keepsActiveTimes);
        });
        RdbIdmp idmp = piece.idmp();
        if (idmp != null) {
            IdempotentIds ids = stream.idempotentIds();
            ids.configure(idmp.seconds(), idmp.maxSize());
            idmp.producers()
                    .forEach(producer ->
                            producer.ids().forEach(each -> ids.put(producer.name(), each.name(), id(each.entry()))));
            ids.setCounts(idmp.added(), idmp.duplicates());
            stream.scheduleAt(ids.nextExpiry());
        }
    }

    private static void add(RdbConsumerGroup piece, ConsumerGroup group, boolean keepsActiveTimes) {
        Map<RdbStreamId, RdbPendingEntry> byId = new HashMap<>();
        piece.pending().forEach(pending -> byId.put(pending.id(), pending));
        piece.consumers().forEach(consumer -> {
            long active = keepsActiveTimes ? consumer.active() : consumer.seen();
            group.putConsumer(new GroupConsumer(consumer.name(), consumer.seen(), active));
            consumer.pending().forEach(id -> {
                RdbPendingEntry pending = Objects.requireNonNull(byId.get(id));
                group.restorePending(
                        new PendingEntry(id(id), consumer.name(), pending.delivered(), pending.deliveries()));
            });
        });
        piece.released()
                .forEach(id -> group.release(
                        id(id), Objects.requireNonNull(byId.get(id)).deliveries()));
    }

    /** Returns a view that reads a stream entry by entry, from the live or captured elements of all collections. */
    public static RdbStream view(StoredValue value, ReadableBTree elements) {
        StreamValue stream = StreamValue.readOnly(elements, value.content());
        return new RdbStream(
                new RdbSequence<>(
                        stream.length(),
                        action -> stream.forEachEntry(
                                entry -> action.accept(new RdbStreamEntry(id(entry.id()), entry.words())))),
                id(stream.lastId()),
                id(stream.lastDeleted()),
                stream.added(),
                new RdbSequence<>(
                        stream.countGroups(), action -> stream.forEachGroup(group -> action.accept(view(group)))),
                view(stream.idempotentIds()));
    }

    private static RdbConsumerGroup view(ConsumerGroup group) {
        return new RdbConsumerGroup(
                group.name(),
                id(group.lastDelivered()),
                group.entriesRead(),
                new RdbSequence<>(
                        group.countPending(),
                        action -> group.visitPending(null, StreamId.MIN, pending -> {
                            action.accept(
                                    new RdbPendingEntry(id(pending.id()), pending.delivered(), pending.deliveries()));
                            return true;
                        })),
                new RdbSequence<>(
                        group.countConsumers(),
                        action -> group.forEachConsumer(consumer -> action.accept(view(group, consumer)))),
                new RdbSequence<>(
                        group.queue().countReleased(),
                        action -> group.queue().forEachReleased(id -> action.accept(id(id)))));
    }

    private static RdbConsumer view(ConsumerGroup group, GroupConsumer consumer) {
        return new RdbConsumer(
                consumer.name(),
                consumer.seen(),
                consumer.active(),
                new RdbSequence<>(
                        group.countPending(consumer.name()),
                        action -> group.forEachPendingId(consumer.name(), id -> action.accept(id(id)))));
    }

    /** The two counts alone are left out, because only Redis 8.6 could load a dump with them. */
    private static @Nullable RdbIdmp view(IdempotentIds ids) {
        RdbSequence<RdbProducer> producers = new RdbSequence<>(
                ids.countProducers(), action -> ids.forEachProducer(name -> action.accept(view(ids, name))));
        RdbIdmp idmp = new RdbIdmp(ids.seconds(), ids.maxSize(), producers, ids.added(), ids.duplicates());
        return idmp.affectsCommands() ? idmp : null;
    }

    private static RdbProducer view(IdempotentIds ids, byte[] producer) {
        return new RdbProducer(
                producer,
                new RdbSequence<>(
                        ids.size(producer),
                        action -> ids.forEach(
                                producer, (name, entry) -> action.accept(new RdbIdempotentId(name, id(entry))))));
    }

    static StreamId id(RdbStreamId id) {
        return new StreamId(id.millis(), id.sequence());
    }

    private static RdbStreamId id(StreamId id) {
        return new RdbStreamId(id.millis(), id.sequence());
    }
}

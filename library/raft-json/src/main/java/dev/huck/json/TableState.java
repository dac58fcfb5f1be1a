package dev.huck.json;

import com.fasterxml.jackson.databind.JavaType;
import dev.huck.btree.CapturedTree;
import dev.huck.btree.TreeFactory;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The live state of a service with tables, which runs each write as a transaction. Before the version that adds the first table, writes
 * run as in any other service. State machine thread only, unless stated otherwise.
 */
final class TableState {
    /** Nobody knows which fields a waiting call has read. Their changes run all calls again, but only this often. */
    private static final long FIELD_SIGNAL_DELAY_NANOS = Duration.ofSeconds(1).toNanos();

    /** The code of a write. */
    interface Work {
        void run() throws IOException;
    }

    /** A field of an immutable type. */
    record Value(
            StateField field, BinaryCodec codec, @Nullable Object initial) {}

    private final Object service;
    private final TableFields fields;
    private final Transaction transaction;
    private final ServiceTimers timers;
    private final StateCopier copier;
    private final List<Value> values = new ArrayList<>();
    private final StateField[] variables;
    private final int tablesSince;
    private int newestVersion = 1;

    /** What is retired up to this version has been deleted. */
    private int droppedVersion;

    private long fieldSignalDue = Long.MAX_VALUE;

    /** What the last write has thrown, if it was undone for that. */
    private @Nullable Throwable undone;

    private volatile boolean isTransactional;
    private volatile boolean isFull;

    /** The current version; null if nobody has asked for it since the last change. */
    private @Nullable CapturedState captured;

    /** Throws {@link IllegalArgumentException} for an unsupported field. */
    TableState(Object service, int oldestVersion, Transaction transaction, ServiceTimers timers) {
        this.service = service;
        this.transaction = transaction;
        this.timers = timers;
        fields = new TableFields(service);
        copier = new StateCopier(fields);
        tablesSince = fields.tablesSince();
        fields.tables()
                .forEach((field, table) -> bind(
                        field,
                        () -> table.bind(
                                field.name(),
                                field.type().getKeyType(),
                                field.type().getContentType(),
                                transaction)));
        fields.indexes()
                .forEach((field, index) -> bind(field, () -> index.bind(field.name(), keyTypeOf(field), transaction)));
        fields.values()
                .forEach(field -> bind(
                        field,
                        () -> values.add(new Value(field, BinaryCodecs.forField(field.type()), field.get(service)))));
        fields.former().forEach(field -> newestVersion = Math.max(newestVersion, field.retired()));
        variables = fields.values().stream()
                .filter(field -> !Modifier.isFinal(field.field().getModifiers()))
                .toArray(StateField[]::new);
        transaction.setVersion(0);
        useVersion(oldestVersion);
    }

    private void bind(StateField field, Runnable binding) {
        try {
            binding.run();
            JavaType type = field.type();
            Stream<JavaType> parts = TableFields.isTableOrIndex(type.getRawClass())
                    ? type.getBindings().getTypeParameters().stream()
                    : Stream.of(type);
            newestVersion = IntStream.concat(
                            parts.mapToInt(ServiceTypes::check), IntStream.of(field.since(), field.retired()))
                    .reduce(newestVersion, Math::max);
        } catch (IllegalArgumentException e) {
            throw field.refusal(String.valueOf(e.getMessage()));
        }
    }

    static JavaType keyTypeOf(StateField tableOrIndex) {
        return tableOrIndex.type().containedTypeOrUnknown(0);
    }

    Object service() {
        return service;
    }

    TableFields fields() {
        return fields;
    }

    List<Value> values() {
        return values;
    }

    int tablesSince() {
        return tablesSince;
    }

    int newestVersion() {
        return newestVersion;
    }

    int version() {
        return transaction.version();
    }

    /** Whether a version with tables is in use. Thread-safe. */
    boolean isTransactional() {
        return isTransactional;
    }

    /** Whether the log says that the cluster is full. Thread-safe. */
    boolean isFull() {
        return isFull;
    }

    void setFull(boolean full) {
        isFull = full;
    }

    int droppedVersion() {
        return droppedVersion;
    }

    long fieldSignalDue() {
        return fieldSignalDue;
    }

    /** Returns the first version in which an index exists. */
    int sinceOf(StateField indexField, IndexStore<?> index) {
        return Math.max(indexField.since(), fieldOf(index.table()).since());
    }

    StateField fieldOf(RowStore<?, ?> table) {
        return fields.tables().entrySet().stream()
                .filter(each -> each.getValue() == table)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /** Whether a field belongs to the state now. */
    boolean isInUse(StateField field) {
        IndexStore<?> index = fields.indexes().get(field);
        return field.since() <= version()
                && (field.retired() == 0 || field.retired() > droppedVersion)
                && (index == null || isInUse(fieldOf(index.table())));
    }

    /** Lets what a version adds start alike on all nodes, whatever earlier writes have done to it. */
    void useVersion(int inUse) {
        int before = version();
        if (inUse <= before) {
            return;
        }
        onChange();
        if (isTransactional) {
            for (Value value : values) {
                Object kept = value.field.since() > before
                        ? value.initial
                        : value.codec.read(new ByteReader(value.codec.encode(value.field.get(service), before)));
                value.field.set(service, kept);
            }
        }
        transaction.setVersion(inUse);
        isTransactional = inUse >= tablesSince;
        fields.indexes().forEach((field, index) -> {
            if (sinceOf(field, index) > before) {
                index.setFirstMissing(sinceOf(field, index) == 1 ? null : new byte[0]);
            }
        });
        fields.tables().forEach((field, table) -> {
            if (field.since() > before && field.since() <= inUse) {
                table.useFormerMap(false);
                table.reset();
            }
        });
    }

    TreeFactory trees() {
        return transaction.trees();
    }

    /** Gives the tables and indexes new trees, with the initial rows. */
    void renewTrees() {
        onChange();
        fields.indexes().values().forEach(TreeStore::renewTree);
        fields.tables().forEach((field, table) -> {
            table.renewTree();
            if (field.since() <= version()) {
                table.reset();
            }
        });
    }

    /** Takes over the header of a snapshot, whose tables the caller then loads. */
    void restore(int inUse, int dropped, long signalDue) {
        useVersion(inUse);
        fields.tables().values().forEach(RowStore::clear);
        dropRetired(dropped);
        fieldSignalDue = signalDue;
    }

    /** Deletes what is retired up to a version, outside a transaction. */
    void dropRetired(int upTo) {
        onChange();
        droppedVersion = Math.max(droppedVersion, upTo);
        if (droppedVersion >= tablesSince) {
            fields.former().forEach(field -> field.set(service, null));
            fields.tables().values().stream()
                    .map(RowStore::formerMap)
                    .filter(Objects::nonNull)
                    .forEach(Map::clear);
        }
        fields.tables().forEach((field, table) -> {
            if (field.since() <= version() && !isInUse(field)) {
                table.drop();
            }
        });
        fields.indexes().forEach((field, index) -> {
            if (sinceOf(field, index) <= version() && !isInUse(field)) {
                index.liveTree().clear();
                index.setFirstMissing(new byte[0]);
            }
        });
        // A node that has restored a snapshot has these values too.
        values.stream()
                .filter(value -> value.field.since() <= version() && !isInUse(value.field))
                .forEach(value -> value.field.set(service, value.initial));
    }

    /** Estimates the memory of the tables and indexes. The result is the same on every node. */
    long bytes() {
        long sum = 0;
        for (var table : fields.tables().entrySet()) {
            if (table.getKey().since() <= version()) {
                sum += table.getValue().liveTree().estimatedBytes();
                sum += table.getValue().indexes().stream()
                        .mapToLong(index -> index.liveTree().estimatedBytes())
                        .sum();
            }
        }
        return sum;
    }

    /** Returns the current version, which the caller must release. */
    CapturedState capture() {
        if (captured == null) {
            List<CapturedTree> views = new ArrayList<>();
            Map<TreeStore, TreeStore> stores = new HashMap<>();
            fields.tables().values().forEach(table -> table.capture(views, stores));
            captured = new CapturedState(service, copier, stores, timers.queue().capture(views), views);
        }
        return captured.retain();
    }

    /** Must precede each change, so that later reads see it. */
    void onChange() {
        if (captured != null) {
            captured.release();
            captured = null;
        }
    }

    /**
     * Runs a write, and undoes it if it throws an exception or waits.
     *
     * @param addedBytes returns the memory that the call takes elsewhere; null if the call may add data to a full cluster
     * @param topic a further topic for a call that waits; null for none
     * @return false if the call waits
     */
    boolean write(Invocation call, @Nullable LongSupplier addedBytes, byte @Nullable [] topic, Work work)
            throws IOException {
        onChange();
        if (!isTransactional) {
            runWithoutUndo(work);
            return true;
        }
        WriteContext context = Objects.requireNonNull(call.write);
        long bytesBefore = isFull ? bytes() + timers.queue().estimatedBytes() : 0;
        @Nullable Object[] before = new Object[variables.length];
        Arrays.setAll(before, i -> variables[i].get(service));
        undone = null;
        transaction.begin(context, call.maxWait != null);
        try {
            RuntimeException failure = failureOf(work);
            transaction.requireNotAborted();
            if (waits(call, context, topic)) {
                rollBack(before);
                return false;
            } else if (failure != null) {
                throw failure;
            } else if (isFull
                    && addedBytes != null
                    && bytes() + timers.queue().estimatedBytes() + addedBytes.getAsLong() > bytesBefore) {
                throw new RefusalException(RefusalException.FULL);
            }
        } catch (RuntimeException | Error e) {
            rollBack(before);
            undone = e;
            throw e;
        }
        commit(before, context);
        return true;
    }

    /** A full stack or heap may have interrupted the change of a tree, which can't be undone. */
    @SuppressWarnings("ReferenceEquality") // The same exception, and not an equal one.
    boolean hasUndone(Throwable thrown) {
        return thrown == undone && !(thrown instanceof VirtualMachineError);
    }

    private void runWithoutUndo(Work work) throws IOException {
        transaction.beginWithoutUndo();
        try {
            work.run();
        } finally {
            transaction.commit();
        }
    }

    /** No I/O can fail in a service with tables, so an I/O exception is a result like any other, and not a failure of the node. */
    private static @Nullable RuntimeException failureOf(Work work) {
        try {
            work.run();
            return null;
        } catch (IOException | UncheckedIOException e) {
            return new IllegalStateException(e);
        } catch (RuntimeException e) {
            return e;
        }
    }

    private boolean waits(Invocation call, WriteContext context, byte @Nullable [] topic) {
        Duration limit = call.maxWait;
        if (limit == null || limit.isZero() || call.wait.isZero() || call.wait.isNegative()) {
            return false;
        }
        List<byte[]> topics = transaction.topicsRead();
        if (topic != null) {
            topics.add(topic);
        }
        return context.await(call.wait.compareTo(limit) < 0 ? call.wait : limit, topics.toArray(byte[][]::new));
    }

    private void rollBack(@Nullable Object[] before) {
        transaction.rollBack();
        for (int i = 0; i < variables.length; i++) {
            variables[i].set(service, before[i]);
        }
    }

    private void commit(@Nullable Object[] before, WriteContext context) {
        transaction.commit();
        if (variables.length > 0 && context.isAwaited(Transaction.ANY_CALL) && hasChanged(before)) {
            context.signalAll(Transaction.FIELDS);
            fieldSignalDue = Math.min(fieldSignalDue, context.nanos() + FIELD_SIGNAL_DELAY_NANOS);
        }
    }

    /** A field of a later version does not count, because other nodes may lack it. */
    private boolean hasChanged(@Nullable Object[] before) {
        for (int i = 0; i < variables.length; i++) {
            if (!Objects.equals(before[i], variables[i].get(service))
                    && (version() >= newestVersion || variables[i].since() <= version())) {
                return true;
            }
        }
        return false;
    }

    /** Runs the waiting calls again if fields have changed a while ago. */
    void tick(WriteContext context) {
        if (fieldSignalDue <= context.nanos()) {
            fieldSignalDue = Long.MAX_VALUE;
            context.signalAll(Transaction.ANY_CALL);
        }
    }
}

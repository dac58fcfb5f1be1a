package dev.huck.json;

import dev.huck.btree.TreeFactory;
import dev.huck.btree.TreeOwner;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A typed service with tables. If an earlier version had none, the state is saved in that version's form until the version rises, and
 * in both forms until its migrations have finished.
 */
final class TableServiceMachine extends ServiceMachine implements TreeOwner {
    /** A longer write needs room in the heap before it is logged. */
    private static final int MAX_SHORT_WRITE_BYTES = 64 << 10;

    /** The search for a row that differs makes commands wait, so it leaves out longer tables on disk. */
    private static final int MAX_SEARCHED_ROWS_ON_DISK = 500_000;

    private final TableState tables;
    private final Object implementation;
    private final int snapshottableSince;

    /** Null unless the program supports a version that is saved as JSON. */
    private final @Nullable FormerJsonState json;

    /** Null until it is needed. */
    private @Nullable ServiceSchema schema;

    TableServiceMachine(ServiceInterface service, Object implementation) {
        super(service, implementation, true);
        this.implementation = implementation;
        tables = Objects.requireNonNull(executor.tables());
        snapshottableSince = SnapshottableServiceMachine.since(implementation.getClass());
        int oldest = versions().oldest();
        if (snapshottableSince != 0 && (snapshottableSince > oldest || tables.tablesSince() == 1)) {
            throw new IllegalArgumentException(
                    "Huck saves a class with tables, so it is no Snapshottable. If an earlier program was"
                            + " one, give all tables @Since with the next version, and the interface @Since with the version of snapshot()");
        }
        // The maps of a program whose oldest version has tables may still have to be converted.
        boolean hasFormerFields = !tables.fields().former().isEmpty()
                || tables.fields().tables().values().stream().anyMatch(table -> table.formerMap() != null);
        if (snapshottableSince == 0 && (tables.tablesSince() > oldest || hasFormerFields)) {
            requireNoNestedTables();
            JsonMachine fields = new JsonMachine(implementation, versions().newest());
            json = new FormerJsonState(fields.codec(), tables.fields());
        } else {
            json = null;
            StateOwnership.acquire(implementation);
            notifyListener();
        }
    }

    /** A restore from JSON creates new helper objects. */
    private void requireNoNestedTables() {
        Stream.concat(tables.fields().tables().keySet().stream(), tables.fields().indexes().keySet().stream())
                .filter(field -> field.path().size() > 1)
                .findFirst()
                .ifPresent(field -> {
                    throw field.refusal(
                            "while the program supports a version without tables, they must be fields of the service's own class");
                });
    }

    private ServiceSchema parsedSchema() {
        if (schema == null) {
            schema = describe();
        }
        return schema;
    }

    @Override
    Optional<JsonStateCodec> jsonCodec() {
        return Optional.ofNullable(json)
                .filter(any -> !tables.isTransactional())
                .map(FormerJsonState::codec);
    }

    private boolean hasFormerState() {
        return tables.tablesSince() > 1
                && tables.droppedVersion() < tables.tablesSince()
                && (json != null || snapshottableSince != 0);
    }

    @Override
    public Snapshot snapshot() {
        Snapshot data;
        if (!tables.isTransactional()) {
            data = captureFormerState();
        } else {
            boolean hasFormer = hasFormerState();
            Snapshot former = hasFormer ? TimerStorage.inBackground(captureFormerState()) : out -> {};
            data = TimerStorage.prepend(
                    new TableSnapshot(tables, parsedSchema()),
                    TimerStorage.prepend(out -> out.writeBoolean(hasFormer), former));
        }
        return TimerStorage.addTo(data, executor.capture());
    }

    private Snapshot captureFormerState() {
        if (json == null) {
            return TimerStorage.prepend(
                    out -> out.writeInt(SnapshottableServiceMachine.MARKER),
                    ((Snapshottable) implementation).snapshot());
        }
        return Snapshot.blocking(out -> {
            byte[] bytes = json.write();
            out.writeInt(bytes.length);
            out.write(bytes);
        });
    }

    @Override
    public void restore(DataInput in) throws IOException {
        DataInput data = executor.restore(in);
        int first = data.readInt();
        if (first != TableSnapshot.MARKER) {
            if (tables.isTransactional()) {
                throw new IOException(
                        "the program that has written this snapshot had no tables: mark them @Since with the service's next version");
            }
            restoreFormerState(first, data);
        } else {
            TableRestorer restorer = new TableRestorer(tables, parsedSchema(), new TableSnapshotReader(data));
            restorer.loadTrees(executor.migrations());
            if (data.readBoolean()) {
                restoreFormerState(data.readInt(), data);
            }
            restorer.loadValues();
            executor.migrations().refresh();
        }
        notifyListener();
    }

    private void restoreFormerState(int first, DataInput data) throws IOException {
        if (first == SnapshottableServiceMachine.MARKER && implementation instanceof Snapshottable own) {
            own.restore(data);
        } else if (first != SnapshottableServiceMachine.MARKER && json != null) {
            json.restore(JsonMachine.read(first, data));
        } else {
            throw new IOException(
                    "the snapshot has data from before the tables, which this program can't read: keep the retired fields,"
                            + " Table.from and Snapshottable until their migrations have finished");
        }
    }

    private void notifyListener() {
        if (implementation instanceof RestoreListener listener) {
            listener.afterRestore();
        }
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return tables.isTransactional()
                ? Optional.of(
                        ComparableState.allOf(List.of(new TableSnapshot(tables, parsedSchema()), executor.capture())))
                : super.comparableState();
    }

    @Override
    public Optional<String> locateDifference(StateChecksum own, StateChecksum other) {
        return RowSums.locate(
                own,
                other,
                tables.fields().tables().values().stream()
                        .filter(table ->
                                !tables.trees().isOnDisk() || table.tree().size() <= MAX_SEARCHED_ROWS_ON_DISK)
                        .toList());
    }

    @Override
    public void useTrees(TreeFactory trees) {
        executor.useTrees(trees);
    }

    @Override
    public long programFingerprint() {
        long constructors = CodeFingerprint.ofConstructors(implementation.getClass());
        return constructors == 0 ? 0 : Hashes.of(constructors, Hashes.of(schema()));
    }

    @Override
    public void releaseCaptures() {
        tables.onChange();
    }

    @Override
    public Optional<Command> reportFullHeap(boolean isFull) {
        return tables.isTransactional() && tables.isFull() != isFull
                ? Optional.of(ServiceCommands.reportOfHeap(isFull))
                : Optional.empty();
    }

    /** Until the log says that the cluster is full, no replica would undo a write that adds data. */
    @Override
    public boolean needsMemory(Command write) {
        if (!tables.isTransactional()) {
            return super.needsMemory(write);
        }
        return !ServiceCommands.isReportOfHeap(write)
                && (!tables.isFull() || write.encodedLength() > MAX_SHORT_WRITE_BYTES);
    }

    @Override
    public boolean freesMemory(Command write) {
        return tables.isTransactional() || super.freesMemory(write);
    }
}

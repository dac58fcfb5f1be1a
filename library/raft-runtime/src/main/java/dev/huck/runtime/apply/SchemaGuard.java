package dev.huck.runtime.apply;

import dev.huck.raft.api.SchemaAware;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.entry.SchemaAnnouncement;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.program.SchemaTable;
import dev.huck.runtime.request.ConnectedClients;
import dev.huck.runtime.request.InternalClient;
import dev.huck.runtime.storage.SchemaFile;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks this node's program against the cluster's recorded schema, and announces the program's own schema. State
 * machine thread only.
 */
final class SchemaGuard {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final long self;
    private final ReplicatedState state;
    private final NodeEnvironment environment;
    private final VersionHold hold;
    private final EventThread machineThread;
    private final EventThread fileThread;
    private final ConnectedClients clients;
    private final String ownSchema;

    private SchemaFile saved = SchemaFile.NONE;
    private String checkedSchema = "";
    private boolean wasMember;
    private boolean isAnnouncing;
    private volatile boolean isAnnounced;
    private volatile String recordedSchema = "";
    private volatile @Nullable String earlyUse;

    /** @param self this node's store id */
    SchemaGuard(
            long self,
            ReplicatedState state,
            NodeEnvironment environment,
            VersionHold hold,
            EventThread machineThread,
            EventThread fileThread,
            ConnectedClients clients) {
        this.self = self;
        this.state = state;
        this.environment = environment;
        this.hold = hold;
        this.machineThread = machineThread;
        this.fileThread = fileThread;
        this.clients = clients;
        this.ownSchema = SchemaTable.schemaOf(state.machine());
    }

    /** Throws {@link IncompatibleProgramException} if the program contradicts the schema that this node saw last. */
    void checkSavedSchema() throws IOException {
        if (!environment.isLogVolatile()) {
            saved = SchemaFile.read(environment.disk());
            SchemaTable.check(state.machine(), saved.schema(), saved.hasOtherMembers() || mayGoBack());
        }
    }

    /** Throws {@link IncompatibleProgramException} if the program can't apply the entries after the current state. */
    void checkRecordedSchema() {
        String recorded = state.clients().schemas().recorded();
        if (!recorded.equals(checkedSchema)) {
            checkedSchema = recorded;
            try {
                SchemaTable.check(state.machine(), recorded, false);
            } catch (IncompatibleProgramException e) {
                // The removal of the last old node makes the others record the schema of their newer program.
                boolean isRemoved = wasMember && state.configuration().member(self) == null;
                throw isRemoved ? IncompatibleProgramException.removed(e) : e;
            }
        }
    }

    /**
     * Saves the recorded schema, and announces this program's schema. Call after a batch, once the log is replayed.
     *
     * @throws IncompatibleProgramException if the program can't run beside the other members
     */
    void endBatch() {
        SchemaTable table = state.clients().schemas();
        if (ownSchema.isEmpty() && table.isEmpty() && saved.schema().isEmpty()) {
            if (!isAnnounced) {
                isAnnounced = true;
            }
            return;
        }
        Configuration configuration = state.configuration();
        if (configuration.member(self) == null) {
            return;
        }
        wasMember = true;
        earlyUse = SchemaAware.of(state.machine()).earlyUse().orElse(null);
        recordedSchema = table.recorded();
        boolean hasOtherMembers =
                configuration.members().size() > 1 && !table.recorded().isEmpty();
        if (hasOtherMembers != saved.hasOtherMembers() || !table.recorded().equals(saved.schema())) {
            SchemaTable.check(state.machine(), table.recorded(), hasOtherMembers || mayGoBack());
            save(new SchemaFile(table.recorded(), hasOtherMembers));
        }
        announceIfNeeded();
    }

    /** Whether the previous program may return, and must then read this one's writes as if it had run beside it. */
    private boolean mayGoBack() {
        return hold.reason() == VersionHold.Reason.UNTIL_RAISED;
    }

    /** Whether the log is replayed, and this node need not announce its schema. Thread-safe. */
    boolean isAnnounced() {
        return isAnnounced;
    }

    /** Returns the recorded schema; empty if there is none, and until the log is replayed. Thread-safe. */
    String recordedSchema() {
        return recordedSchema;
    }

    @Nullable
    String earlyUse() {
        return earlyUse;
    }

    /** Returns the schema of this node's program. Thread-safe. */
    String ownSchema() {
        return ownSchema;
    }

    private void save(SchemaFile file) {
        saved = file;
        fileThread.execute(() -> {
            try {
                file.write(environment.disk());
            } catch (IOException e) {
                LOG.warn("can't save the schema, so only a replay of the log checks it: {}", IoErrors.describe(e));
            }
        });
    }

    private void announceIfNeeded() {
        SchemaAnnouncement due = dueAnnouncement();
        boolean isComplete = due == null && !state.clients().schemas().needsAnnouncement(self, ownSchema);
        isAnnounced = isComplete || (due == null && !hold.isUndecided(environment.replica()));
        if (isAnnouncing || isComplete) {
            return;
        }
        isAnnouncing = true;
        if (due == null) {
            // An idle group has no batch in which it would notice the end of a hold, or the default group's new schema.
            scheduleRetry();
            return;
        }
        InternalClient client = clients.openForwarding();
        var unused = client.write(due.encode()).thenRun(() -> {
            client.close();
            scheduleRetry();
        });
    }

    /**
     * Returns what this member has to announce now, or null. A replica of the default kind announces the cluster's schema,
     * so that nodes with the older program can still join its group. It never withdraws the schema of its own program. A
     * member that holds the version does withdraw it.
     */
    private @Nullable SchemaAnnouncement dueAnnouncement() {
        SchemaTable table = state.clients().schemas();
        if (keepsRecordedSchema(table)) {
            return table.needsAnnouncement(self, table.recorded())
                    ? new SchemaAnnouncement(self, table.recorded())
                    : null;
        }
        if (!table.needsAnnouncement(self, ownSchema)) {
            return null;
        }
        String ofCluster = environment.clusterSchema();
        if (ofCluster == null || ownSchema.isEmpty() || ofCluster.equals(ownSchema)) {
            return SchemaAware.of(state.machine()).needsEarlierSchema()
                    ? null
                    : new SchemaAnnouncement(self, ownSchema);
        }
        boolean isDue = !ofCluster.isEmpty() && table.needsAnnouncement(self, ofCluster);
        return isDue ? new SchemaAnnouncement(self, ofCluster) : null;
    }

    /** A held group records only its first schema, and only if that schema has no additions of a version that is not in use. */
    private boolean keepsRecordedSchema(SchemaTable table) {
        return hold.holds(environment.replica())
                && (!table.recorded().isEmpty()
                        || state.machine().versions().newest()
                                > state.configuration().machine());
    }

    private void scheduleRetry() {
        machineThread.schedule(RETRY_NANOS, () -> {
            isAnnouncing = false;
            announceIfNeeded();
        });
    }
}

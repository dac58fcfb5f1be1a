package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.huck.common.MachineWrappers;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.DroppedTickHandler;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.MemoryAccount;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.RecreationAware;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.TimeCorrection;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A typed service as a state machine. Subclasses save the state. */
abstract class ServiceMachine
        implements Machine, SchemaAware, DroppedTickHandler, TimeCorrection.Handler, MemoryAccount {
    final ServiceExecutor executor;

    private final ServiceInterface service;
    private final Object implementation;
    private final ServiceCommands dispatcher;
    private final CommandTable commands;
    /** Makes the leader watch its heap. That may cost garbage collections, which a service without keys is spared. */
    private final CommandTable commandsWithKeys;

    private final VersionRange versions;
    /** Null until it is needed, because a node creates several machines of which it asks only one. */
    private volatile @Nullable String schema;

    private volatile int versionInUse = Integer.MAX_VALUE;

    ServiceMachine(ServiceInterface service, Object implementation) {
        this(service, implementation, false);
    }

    ServiceMachine(ServiceInterface service, Object implementation, boolean hasTables) {
        this.service = service;
        this.implementation = implementation;
        executor = new ServiceExecutor(service, implementation, hasTables);
        MachineWrappers.requireVisible(this);
        dispatcher = new ServiceCommands(
                service,
                implementation.getClass(),
                executor,
                new StateCommand(service, executor, this::jsonCodec, this::describe));
        commands = dispatcher.table().withOwner(this);
        commandsWithKeys = dispatcher.buildTable("may_grow").withOwner(this);
        int newest = Math.max(service.newestVersion(), SnapshottableServiceMachine.since(implementation.getClass()));
        for (Class<?> each = implementation.getClass(); each != null; each = each.getSuperclass()) {
            newest = Stream.<AnnotatedElement>concat(
                            Arrays.stream(each.getDeclaredFields()), Arrays.stream(each.getDeclaredMethods()))
                    .mapToInt(SinceModule::since)
                    .reduce(newest, Math::max);
        }
        newest = MigrationMethod.of(implementation.getClass()).stream()
                .mapToInt(MigrationMethod::newestVersionOf)
                .reduce(newest, Math::max);
        TableState tables = executor.tables();
        newest = tables == null ? newest : Math.max(newest, tables.newestVersion());
        versions = new VersionRange(service.oldestVersion(), newest);
    }

    /** Returns the codec of the state; empty unless the version in use saves the state as JSON. */
    Optional<JsonStateCodec> jsonCodec() {
        return Optional.empty();
    }

    final int versionInUse() {
        return versionInUse;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public final void command(Applier applier, Command command) {
        if (applier.caller() != Caller.NONE) {
            dispatcher.route(applier, command);
        } else {
            dispatcher.apply(applier, command, Math.min(versionInUse, versions.newest()));
        }
    }

    @Override
    public final Optional<Command> afterBackup() {
        return service.afterRecovery(versionInUse);
    }

    @Override
    public final <T> Optional<T> capability(Class<T> type) {
        if (type == RecreationAware.class) {
            return afterBackup().map(write -> type.cast((RecreationAware) () -> write));
        }
        return Machine.super.capability(type);
    }

    @Override
    public final String schema() {
        String known = schema;
        if (known == null) {
            known = describe().toJson();
            schema = known;
        }
        return known;
    }

    final ServiceSchema describe() {
        return ServiceSchema.of(service, implementation.getClass(), executor.tables(), versions.newest());
    }

    @Override
    public final List<String> conflictsWith(String recorded, boolean hasOtherMembers) {
        try {
            return SchemaComparison.conflicts(
                    ServiceSchema.parse(recorded), ServiceSchema.parse(schema()), versions.oldest(), hasOtherMembers);
        } catch (JsonProcessingException e) {
            return List.of("That program is no typed service, or was built with a newer version of Huck.");
        }
    }

    /**
     * This program can read every write that the recorded schema describes, unless it has dropped the method. Any other write
     * needs a later version than that schema has.
     */
    @Override
    public final boolean isUnknownAddition(Command logged, String recorded) {
        if (recorded.equals(schema())) {
            return true;
        }
        Command write = CallEnvelope.of(logged).call();
        ServiceSchema before = ServiceSchema.parseOrNull(recorded);
        return before != null
                && versionInUse <= before.newestVersion()
                && (service.find(write) != null
                        || before.writes().stream()
                                .noneMatch(old -> old.command().equals(write.name())));
    }

    @Override
    public final void setPeerProtocol(int protocol) {
        dispatcher.setPeerProtocol(protocol);
        jsonCodec().ifPresent(codec -> codec.setPeerProtocol(protocol));
    }

    @Override
    public final void setVersionInUse(int version, String recordedSchema) {
        versionInUse = version;
        executor.useVersion(Math.min(version, versions.newest()));
        jsonCodec().ifPresent(codec -> codec.setVersionInUse(version, recordedSchema));
    }

    @Override
    public final boolean needsEarlierSchema() {
        return jsonCodec().map(codec -> codec.addedFields().hasEarlyFields()).orElse(false);
    }

    @Override
    public final boolean addsState(int version) {
        return jsonCodec()
                .map(codec -> codec.addedFields().hasFieldsUpTo(version))
                .orElse(false);
    }

    @Override
    public final boolean addsStateInProtocol(int protocol) {
        return jsonCodec().filter(codec -> codec.savesMoreIn(protocol)).isPresent();
    }

    @Override
    public Optional<ComparableState> comparableState() {
        JsonStateCodec codec = jsonCodec().orElse(null);
        if (codec == null) {
            return Optional.of(executor.comparableState());
        }
        return Optional.of(JsonChecksum.capture(checksum -> {
            codec.addTo(checksum);
            TimerStorage.Captured own = executor.capture();
            try {
                own.addTo(checksum);
            } finally {
                own.discard();
            }
        }));
    }

    @Override
    public final List<Metric> measurements() {
        return executor.measurements();
    }

    @Override
    public final CommandTable commands() {
        return executor.usesKeys() ? commandsWithKeys : commands;
    }

    @Override
    public final Map<String, Long> memoryByKind() {
        Map<String, Long> bytes = new HashMap<>(executor.memoryByKind());
        jsonCodec().ifPresent(codec -> bytes.put(SNAPSHOT, codec.snapshotHeapBytes(executor.bytesWrittenToFields())));
        return bytes;
    }

    @Override
    public final Optional<String> outgrownField() {
        return jsonCodec().flatMap(codec -> codec.size().outgrownField());
    }

    @Override
    public final boolean canReadsChangeState() {
        return !executor.isTransactional() && !(implementation instanceof DiskState);
    }

    @Override
    public final Optional<Object> stateObject() {
        return Optional.of(implementation);
    }

    @Override
    public final long codeFingerprint() {
        return ProgramCheck.check(service, implementation.getClass());
    }

    @Override
    public final boolean isChecksumComplete() {
        return executor.tables() != null
                || implementation instanceof ComparableStore
                || !(implementation instanceof Snapshottable || implementation instanceof DiskState);
    }

    @Override
    public final Optional<String> earlyUse() {
        long events = executor.droppedEvents();
        return events > 0
                ? Optional.of("dropped " + events + (events == 1 ? " event" : " events"))
                : jsonCodec()
                        .flatMap(codec -> codec.addedFields().filledPendingField())
                        .map(field -> "filled the field " + field + ", which will be reset");
    }

    @Override
    public final Optional<String> unfinishedMigration() {
        return Optional.ofNullable(executor.migrations().problem());
    }

    /** The node does not see the flags of this table behind a wrapper that has its own. */
    @Override
    public boolean freesMemory(Command write) {
        CommandSpec spec = commands().spec(CallEnvelope.of(write).call());
        return spec != null && spec.flags().contains("frees_memory");
    }

    @Override
    public boolean needsMemory(Command write) {
        CallEnvelope envelope = CallEnvelope.of(write);
        CommandSpec spec = commands().spec(envelope.call());
        return (envelope.key() != null && executor.usesKeys())
                || (spec != null && spec.flags().contains("denyoom"));
    }

    /** Without tables, nobody knows what a method adds, unless it is marked. */
    @Override
    public final boolean needsDiskSpace(Command write) {
        return commands().spec(CallEnvelope.of(write).call()) != null && !freesMemory(write);
    }

    @Override
    public final VersionRange versions() {
        return versions;
    }

    @Override
    public final boolean isReplayVerified() {
        return true;
    }

    @Override
    public final long nextTick() {
        return nextTick(0);
    }

    @Override
    public final long nextTick(long leadNanos) {
        return executor.nextTick(leadNanos);
    }

    @Override
    public final void timeCorrected(WriteContext context, TimeCorrection correction) {
        executor.moveDeadlines(correction);
    }

    @Override
    public final void tick(WriteContext context) throws IOException {
        executor.tick(context);
    }

    @Override
    public final List<TimerOutcome> outcomesOfLastTick() {
        return executor.timers().outcomesOfLastTick();
    }

    @Override
    public final boolean hasUndone(Throwable thrown) {
        TableState tables = executor.tables();
        return tables != null && tables.hasUndone(thrown);
    }

    @Override
    public final void tickDropped(WriteContext context) {
        executor.tickDropped(context);
    }
}

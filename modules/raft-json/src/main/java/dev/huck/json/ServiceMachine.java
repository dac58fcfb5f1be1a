package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.DroppedTickHandler;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.TimerOutcomes;
import dev.huck.raft.api.VersionAware;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands of a typed service. Subclasses save the state. */
abstract class ServiceMachine implements Machine, SchemaAware, DroppedTickHandler, TimerOutcomes, VersionAware {
    final ServiceTimers timers;

    private final ServiceInterface service;
    private final Object implementation;
    private final CommandTable commands;
    private final VersionRange versions;
    private final SchemaUse schemaUse;
    /** Null until it is needed, because a node creates several machines of which it asks only one. */
    private volatile @Nullable String schema;

    private int versionInUse = Integer.MAX_VALUE;

    ServiceMachine(ServiceInterface service, Object implementation) {
        this.service = service;
        this.implementation = implementation;
        timers = new ServiceTimers(service);
        schemaUse = SchemaUse.of(implementation.getClass());
        CommandTable.Builder table = CommandTable.builder();
        for (ServiceMethod method : service.methods()) {
            method.names().forEach(name -> declare(table, name, method));
        }
        commands = table.build().withOwner(this);
        int newest = service.newestVersion();
        for (Class<?> each = implementation.getClass(); each != null; each = each.getSuperclass()) {
            newest = Stream.<AnnotatedElement>concat(
                            Arrays.stream(each.getDeclaredFields()), Arrays.stream(each.getDeclaredMethods()))
                    .mapToInt(SinceModule::since)
                    .reduce(newest, Math::max);
        }
        versions = new VersionRange(service.oldestVersion(), newest);
    }

    private void declare(CommandTable.Builder table, String name, ServiceMethod method) {
        MethodParameters parameters = method.parameters();
        if (method.isWrite()) {
            table.write(
                    name,
                    method.arity(),
                    (context, command, reply) -> write(method, parameters.read(command), context, command, reply),
                    method::describe);
        } else {
            table.read(
                    name,
                    method.arity(),
                    (context, command, reply) ->
                            method.run(implementation, timers, context, null, parameters.read(command), reply),
                    method::describe);
        }
    }

    private void write(ServiceMethod method, Object[] arguments, WriteContext context, Command command, Reply reply)
            throws IOException {
        method.requireVersion(command, context.version());
        method.run(implementation, timers, context, context, arguments, reply);
    }

    @Override
    public final void command(Applier applier, Command command) {
        ServiceMethod method = service.find(command);
        // Only a command that is being routed has a caller, so the errors of its check never become a logged result.
        if (method != null && applier.caller() != Caller.NONE) {
            route(method, applier, command);
        } else if (method != null && method.isWrite()) {
            schemaUse.warnIfUnused();
            // Reading the arguments here, and not in the handler, makes the node stop if that fails.
            Object[] arguments = method.readLogged(command, Math.min(versionInUse, versions.newest()));
            applier.write((context, same, reply) -> write(method, arguments, context, same, reply), command);
        } else {
            commands.dispatch(applier, command);
        }
    }

    private void route(ServiceMethod method, Applier applier, Command command) {
        method.check(command);
        Command stored = method.parameters().storedForm(command);
        if (stored == null) {
            commands.dispatch(applier, command);
        } else {
            applier.replace(stored);
        }
    }

    @Override
    public final <T> Optional<T> capability(Class<T> type) {
        if (type == SchemaAware.class) {
            schemaUse.onRequested();
        }
        return Machine.super.capability(type);
    }

    @Override
    public final String schema() {
        schemaUse.onRequested();
        String known = schema;
        if (known == null) {
            known = ServiceSchema.of(service, implementation.getClass(), versions.newest())
                    .toJson();
            schema = known;
        }
        return known;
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
    public final boolean isUnknownAddition(Command write, String recorded) {
        if (recorded.equals(schema())) {
            return true;
        }
        ServiceSchema before = ServiceSchema.parseOrNull(recorded);
        return before != null
                && versionInUse <= before.newestVersion()
                && (service.find(write) != null
                        || before.writes().stream()
                                .noneMatch(old -> old.command().equals(write.name())));
    }

    @Override
    public void setVersionInUse(int version, String recordedSchema) {
        versionInUse = version;
    }

    @Override
    public boolean addsState(int version) {
        return false;
    }

    @Override
    public final CommandTable commands() {
        return commands;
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
        return timers.nextTick();
    }

    @Override
    public final void tick(WriteContext context) throws IOException {
        timers.tick(context, commands::run);
    }

    @Override
    public final List<Outcome> outcomesOfLastTick() {
        return timers.outcomesOfLastTick();
    }

    @Override
    public final void tickDropped(WriteContext context) {
        timers.tickDropped(context);
    }
}

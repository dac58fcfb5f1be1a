package dev.huck.json;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.DroppedTickHandler;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.stream.Stream;

/** The commands of a typed service. Subclasses save the state. */
abstract class ServiceMachine implements Machine, DroppedTickHandler {
    final ServiceTimers timers;

    private final ServiceInterface service;
    private final CommandTable commands;
    private final VersionRange versions;

    ServiceMachine(ServiceInterface service, Object implementation) {
        this.service = service;
        timers = new ServiceTimers(service);
        CommandTable.Builder table = CommandTable.builder();
        for (ServiceMethod method : service.methods()) {
            if (method.isWrite()) {
                table.write(
                        method.name(),
                        method.arity(),
                        (context, command, reply) ->
                                method.run(implementation, timers, context, context, command, reply),
                        method::describe);
            } else {
                table.read(
                        method.name(),
                        method.arity(),
                        (context, command, reply) -> method.run(implementation, timers, context, null, command, reply),
                        method::describe);
            }
        }
        commands = table.build();
        int newest = service.newestVersion();
        for (Class<?> each = implementation.getClass(); each != null; each = each.getSuperclass()) {
            newest = Stream.<AnnotatedElement>concat(
                            Arrays.stream(each.getDeclaredFields()), Arrays.stream(each.getDeclaredMethods()))
                    .mapToInt(SinceModule::since)
                    .reduce(newest, Math::max);
        }
        versions = new VersionRange(1, newest);
    }

    @Override
    public final void command(Applier applier, Command command) {
        // Only a command that is being routed has a caller, so this check's errors never become a logged result.
        if (applier.caller() != Caller.NONE) {
            ServiceMethod method = service.find(command);
            if (method != null) {
                method.check(command);
            }
        }
        commands.dispatch(applier, command);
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
    public final long nextTick() {
        return timers.nextTick();
    }

    @Override
    public final void tick(WriteContext context) throws IOException {
        timers.tick(context, commands::run);
    }

    @Override
    public final void tickDropped(WriteContext context) {
        timers.tickDropped(context);
    }
}

package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.core.engine.reply.MonitorLineFormatter;
import dev.huck.raft.core.platform.jvm.ClientCounters;
import dev.huck.raft.core.platform.jvm.CommandCallCounter;
import dev.huck.raft.core.server.machine.CurrentStateMachineHolder;
import dev.huck.raft.core.server.pubsub.PubSubService;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Finds the counter of each command of a client, and shows the command to {@code MONITOR}. Connection's thread only. */
final class ClientCallObserver {
    /** Stands for all commands of a state machine that declares none. Names that clients send are never counted. */
    private static final CommandSpec UNDECLARED = CommandSpec.of("other", Arity.atLeast(0));

    private final ClientCounters counters;
    private final CurrentStateMachineHolder current;
    private final PubSubService pubSub;
    private final LongSupplier wallClock;
    private final ClientConnection connection;
    /** The result of the last lookup, because commands often come in runs of the same name. */
    private @Nullable CommandSpec lastSpec;

    private @Nullable CommandCallCounter lastCounter;

    ClientCallObserver(
            ClientCounters counters,
            CurrentStateMachineHolder current,
            PubSubService pubSub,
            LongSupplier wallClock,
            ClientConnection connection) {
        this.counters = counters;
        this.current = current;
        this.pubSub = pubSub;
        this.wallClock = wallClock;
        this.connection = connection;
    }

    /** Returns the counter of a command; null for an unknown or internal command. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost more than the lookup that it saves
    CommandCallCounter counterOf(Command command, CommandLookup lookup) {
        CommandSpec spec = lookup.isFound() ? lookup.spec() : machineSpec(command);
        if (spec != lastSpec) {
            lastSpec = spec;
            lastCounter = spec == null || spec.flags().contains("internal") ? null : counters.calls.of(spec);
        }
        return lastCounter;
    }

    private @Nullable CommandSpec machineSpec(Command command) {
        CommandTable table = current.machine().commands();
        CommandSpec spec = table.spec(command);
        return spec == null && table.specs().isEmpty() ? UNDECLARED : spec;
    }

    /** Shows a command to {@code MONITOR} clients, unless it is unknown, or an admin command, which may have secrets. */
    void monitor(Command command, CommandLookup lookup, int database) {
        if (pubSub.isMonitored() && !lookup.hasFlag("admin") && counterOf(command, lookup) != null) {
            pubSub.sendToMonitors(
                    MonitorLineFormatter.of(command, database, connection.remote(), wallClock.getAsLong()));
        }
    }
}

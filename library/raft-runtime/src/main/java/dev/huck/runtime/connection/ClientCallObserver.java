package dev.huck.runtime.connection;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.runtime.entry.SessionTag;
import dev.huck.runtime.machine.CurrentStateMachineHolder;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.metrics.CommandCallCounter;
import dev.huck.runtime.pubsub.PubSubService;
import dev.huck.runtime.reply.MonitorLineFormatter;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Finds the counter of each command of a client, and shows the command to {@code MONITOR}. */
public final class ClientCallObserver {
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

    /** Returns the counter of a command; null for an unknown or internal command. For the channel's thread only. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost more than the lookup that it saves
    CommandCallCounter counterOf(ResolvedCommand resolved) {
        CommandSpec spec = countedSpec(resolved.lookup(), resolved.spec());
        if (spec != lastSpec) {
            lastSpec = spec;
            lastCounter = counterOf(spec);
        }
        return lastCounter;
    }

    /** Returns the counter of a state machine's command in a client session. */
    @Nullable
    CommandCallCounter counterOfCarried(Command command) {
        return counterOf(countedSpec(
                CommandLookup.NOT_FOUND, current.machine().commands().spec(command)));
    }

    private @Nullable CommandSpec countedSpec(CommandLookup lookup, @Nullable CommandSpec spec) {
        return spec == null
                        && !lookup.isFound()
                        && current.machine().commands().specs().isEmpty()
                ? UNDECLARED
                : spec;
    }

    private @Nullable CommandCallCounter counterOf(@Nullable CommandSpec spec) {
        return spec == null || spec.flags().contains("internal") ? null : counters.calls.of(spec);
    }

    /** Counts and shows a command that the transport has answered. */
    void handledByTransport(ResolvedCommand resolved, long nanos, @Nullable String error, int database) {
        CommandCallCounter counter = counterOf(countedSpec(resolved.lookup(), resolved.spec()));
        if (counter != null) {
            counter.countOnConnectionThread(nanos, error);
            if (error == null || !(error.startsWith("NOAUTH ") || error.startsWith("NOPERM "))) {
                monitor(resolved, database);
            }
        }
    }

    /**
     * Shows a permitted command to {@code MONITOR} clients, unless it is unknown, has the wrong number of arguments, or is an
     * admin command, which may have secrets.
     */
    public void monitor(ResolvedCommand resolved, int database) {
        if (pubSub.isMonitored()
                && !resolved.lookup().hasFlag("admin")
                && hasValidArity(resolved)
                && !carriesUndeclaredCommand(resolved.command())
                && counterOf(countedSpec(resolved.lookup(), resolved.spec())) != null) {
            long now = wallClock.getAsLong();
            pubSub.sendToMonitors(MonitorLineFormatter.of(resolved.command(), database, connection.remote(), now));
        }
    }

    /** A session refuses a command of the node, such as {@code CONFIG SET}, which may have secrets. */
    private boolean carriesUndeclaredCommand(Command command) {
        if (!SessionTag.isTagged(command)) {
            return false;
        }
        Command carried = SessionTag.carried(command);
        return countedSpec(CommandLookup.NOT_FOUND, current.machine().commands().spec(carried)) == null;
    }

    private static boolean hasValidArity(ResolvedCommand resolved) {
        CommandSpec spec = resolved.spec();
        return spec == null || spec.arity().accepts(resolved.command().count());
    }
}

package dev.huck.json;

import dev.huck.common.RewordedException;
import dev.huck.common.WaitingCommands;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The commands of a typed service: checks those that are being routed, and passes logged ones to the executor. */
final class ServiceCommands {
    /** The first peer protocol in which all members know idempotency keys, and the reserve of timers. */
    static final int KEYS_PROTOCOL = 6;

    private static final String KEYS_TOO_EARLY = "ERR idempotency keys work once all members speak peer protocol "
            + KEYS_PROTOCOL + "; nothing was done: upgrade Huck on all nodes, and raise a held version";

    private static final String FULL = "huck.full";
    private static final Command HEAP_IS_FULL = Command.of(FULL, 1);
    private static final Command HEAP_HAS_ROOM = Command.of(FULL, 0);

    private final ServiceInterface service;
    private final Class<?> implementation;
    private final ServiceExecutor executor;
    private final StateCommand state;
    private final CommandTable table;
    private final WriteHandler writer = this::run;
    /** 0 until the node has applied a configuration. */
    private volatile int protocol;

    ServiceCommands(ServiceInterface service, Class<?> implementation, ServiceExecutor executor, StateCommand state) {
        this.service = service;
        this.implementation = implementation;
        this.executor = executor;
        this.state = state;
        table = buildTable();
    }

    /** Returns a new table in which a call with an idempotency key has additional flags. */
    CommandTable buildTable(String... flagsOfKeyedCall) {
        CommandTable.Builder builder = CommandTable.builder();
        for (ServiceMethod method : service.methods()) {
            for (String name : method.names()) {
                if (method.waits()) {
                    builder.blocking(name, method.arity(), writer, method::describe);
                } else if (method.isWrite()) {
                    builder.write(name, method.arity(), writer, method::describe);
                } else {
                    builder.read(name, method.arity(), executor.reader(method), method::describe);
                }
            }
        }
        builder.write(
                CallEnvelope.ONCE,
                Arity.atLeast(2),
                writer,
                spec -> spec.flags("carries_command")
                        .flags(flagsOfKeyedCall)
                        .help(
                                "Runs a write once for an idempotency key, and repeats its reply.",
                                "idempotency-key",
                                "command",
                                "[argument ...]"));
        if (executor.tables() != null) {
            builder.write(
                    FULL,
                    Arity.arity(1),
                    this::setFull,
                    spec -> spec.flags("internal")
                            .help("Says whether the cluster's heap is full; not for clients.", "full"));
        }
        if (service.methods().stream().anyMatch(ServiceMethod::waits)) {
            builder.blocking(
                    WaitingCommands.CALL,
                    Arity.atLeast(2),
                    writer,
                    spec -> spec.flags("carries_command")
                            .help(
                                    "Runs a write that may wait, once for an idempotency key.",
                                    "milliseconds:key",
                                    "command",
                                    "[argument ...]"));
        }
        if (service.callerSince() != 0) {
            builder.write(
                    CallEnvelope.AS,
                    Arity.atLeast(2),
                    writer,
                    spec -> spec.flags("internal", "carries_command")
                            .help("Carries the user of a call; not for clients.", "user", "command", "[argument ...]"));
        }
        InterfaceDescription.declare(builder, service, implementation);
        state.declare(builder);
        return builder.build();
    }

    CommandTable table() {
        return table;
    }

    void setPeerProtocol(int inUse) {
        protocol = inUse;
        executor.timers().setPeerProtocol(inUse);
    }

    /** Only a command that is being routed has a caller, so the errors of these checks never become a logged result. */
    void route(Applier applier, Command command) {
        CallEnvelope given = CallEnvelope.of(command);
        ServiceMethod found = service.find(given.call());
        if (command.name().equals(FULL) && !isReportOfHeap(command)) {
            throw CommandException.unknown(command);
        }
        if ((found == null && given.isEmpty()) || service.isRecoveryByNode(command)) {
            dispatch(applier, command);
            return;
        }
        ServiceMethod method = require(found, given, command);
        Caller caller = applier.caller();
        if (given.user() != null && !given.user().equals(caller.user())) {
            throw new CommandException("NOPERM a call can't name another user than the connection's");
        }
        if (given.key() != null) {
            checkKeyed(given, method, caller);
        }
        method.check(given.call());
        Command stored = method.parameters().storedForm(given.call());
        boolean lacksUser = given.user() == null && needsUser(method, caller);
        if (stored != null || lacksUser) {
            String user = lacksUser ? caller.user() : given.user();
            applier.replace(
                    new CallEnvelope(user, given.key(), given.maxWaitMillis(), stored == null ? given.call() : stored)
                            .toCommand());
        } else if (method.waits()) {
            applier.writeOrWait(writer, command);
        } else if (method.isWrite()) {
            applier.write(writer, command);
        } else {
            applier.read(executor.reader(method), command);
        }
    }

    /** Handles a command that calls no method. */
    private void dispatch(Applier applier, Command command) {
        if (command.name().equals(StateCommand.NAME)) {
            state.dispatch(applier, command);
        } else {
            table.dispatch(applier, command);
        }
    }

    private void checkKeyed(CallEnvelope given, ServiceMethod method, Caller caller) {
        // The node has checked the call, unless a wrapper with a table of its own hides that the command carries one.
        String refusal = caller.refusal(given.call());
        if (refusal != null) {
            throw new CommandException(refusal);
        }
        if ("".equals(given.key())) {
            throw new CommandException("ERR an idempotency key can't be empty");
        }
        if (method.isWrite() && protocol != 0 && protocol < KEYS_PROTOCOL) {
            throw new CommandException(KEYS_TOO_EARLY);
        }
    }

    /** A node that does not know the version yet adds the user, because a refused write is better than an anonymous one. */
    private boolean needsUser(ServiceMethod method, Caller caller) {
        int since = service.callerSince();
        return since != 0 && (!method.isWrite() || caller.version() == 0 || caller.version() >= since);
    }

    /** Handles a command without a caller: one from the log, or from another node. */
    void apply(Applier applier, Command command, int version) {
        CallEnvelope envelope = CallEnvelope.of(command);
        ServiceMethod found = service.find(envelope.call());
        if (found == null && envelope.isEmpty()) {
            dispatch(applier, command);
            return;
        }
        if (found != null && !found.isWrite()) {
            applier.read(executor.reader(found), command);
            return;
        }
        CommandException tooEarly = refusalOfPrefix(envelope, command, version);
        if (tooEarly != null) {
            applier.write(
                    (context, same, reply) -> {
                        throw tooEarly;
                    },
                    command);
            return;
        }
        ServiceMethod method = require(found, envelope, command);
        // Reading the arguments here, and not in the handler, makes the node stop if that fails.
        Object[] arguments = method.readLogged(envelope.call(), version);
        WriteHandler call = (context, same, reply) -> executor.write(method, envelope, arguments, context, reply);
        if (method.waits()) {
            applier.writeOrWait(call, command);
        } else {
            applier.write(call, command);
        }
    }

    /** Runs a command that is nested in a wrapper's write. */
    private void run(WriteContext context, Command command, Reply reply) throws IOException {
        CallEnvelope envelope = CallEnvelope.of(command);
        CommandException tooEarly = refusalOfPrefix(envelope, command, context.version());
        if (tooEarly != null) {
            throw tooEarly;
        }
        ServiceMethod method = require(service.find(envelope.call()), envelope, command);
        if (method.isWrite()) {
            executor.write(method, envelope, method.parameters().read(envelope.call()), context, reply);
        } else {
            executor.read(method, envelope, context, reply);
        }
    }

    /** Returns the error for a prefix that some members may not know; nodes compare it as the error of those members. */
    private @Nullable CommandException refusalOfPrefix(CallEnvelope envelope, Command whole, int version) {
        String reason;
        if (envelope.user() != null && version < service.callerSince()) {
            reason = "ERR this node did not know the service's version yet; nothing was done: try again";
        } else if (envelope.key() != null && protocol < KEYS_PROTOCOL) {
            reason = KEYS_TOO_EARLY;
        } else {
            return null;
        }
        return new RewordedException(
                reason, String.valueOf(CommandException.unknown(whole).getMessage()));
    }

    /** Returns the write with which the leader tells a service with tables whether its heap is full. */
    static Command reportOfHeap(boolean isFull) {
        return isFull ? HEAP_IS_FULL : HEAP_HAS_ROOM;
    }

    @SuppressWarnings("ReferenceEquality") // An equal command of a client must be refused.
    static boolean isReportOfHeap(Command command) {
        return command == HEAP_IS_FULL || command == HEAP_HAS_ROOM;
    }

    private void setFull(WriteContext context, Command command, Reply reply) {
        Objects.requireNonNull(executor.tables()).setFull(command.integer(0) != 0);
        reply.ok();
    }

    private ServiceMethod require(@Nullable ServiceMethod found, CallEnvelope envelope, Command whole) {
        if (envelope.user() != null && service.callerSince() == 0) {
            throw CommandException.unknown(whole);
        }
        if (found == null) {
            throw CommandException.unknown(envelope.call());
        }
        return found;
    }
}

package dev.huck.raft.core.service;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.core.entry.SessionTag;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.machine.Proposals;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.users.User;
import dev.huck.raft.core.users.Visitor;
import dev.huck.raft.core.users.Words;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The client on a connection: what a machine may know of it, and what it may do. Connection's thread only. */
final class ConnectionCaller implements Caller {
    private final ClientConnection connection;
    private final ReplyQueue replies;
    private final MachineRunner machines;
    private final ClientContext context;
    private final NodeCommands commands;
    private final @Nullable Visitor visitor;
    private final Budget budget;
    private @Nullable Object attachment;
    /** Bytes that this takes. */
    private long held;

    /** Read by any thread. */
    private volatile int database;

    private boolean isKnown;

    /**
     * Creates the caller.
     *
     * @param context what all connections share
     * @param visitor its user; null for callers that may do everything: this process, and other nodes, which have checked
     *     their clients' commands
     */
    ConnectionCaller(
            ClientConnection connection,
            ReplyQueue replies,
            MachineRunner machines,
            ClientContext context,
            @Nullable Visitor visitor) {
        this.connection = connection;
        this.replies = replies;
        this.machines = machines;
        this.context = context;
        this.commands = context.commands();
        this.budget = context.budget();
        this.visitor = visitor;
    }

    @Nullable
    Visitor visitor() {
        return visitor;
    }

    /** For another thread that acts for this connection. */
    @Nullable
    Visitor visitorCopy() {
        return visitor == null ? null : visitor.copy();
    }

    boolean isLoggedIn() {
        return visitor == null || visitor.isIn();
    }

    String user() {
        return visitor == null ? User.DEFAULT : new String(Words.bytes(visitor.name()), StandardCharsets.UTF_8);
    }

    /** Returns to the state of a new connection. */
    void reset() {
        select(0);
        attach(null);
        if (visitor != null) {
            visitor.logout();
        }
    }

    /** The machine is about to be asked about a command, and may ask who has sent it. */
    void begin() {
        isKnown = false;
    }

    /** Whether it has learned anything since then that other nodes can't tell it. */
    boolean isKnown() {
        return isKnown;
    }

    @Override
    public String remote() {
        isKnown = true;
        return connection.remote();
    }

    @Override
    public String name() {
        isKnown = true;
        return connection.name();
    }

    @Override
    public int protocol() {
        isKnown = true;
        return connection.protocol();
    }

    @Override
    public int database() {
        int chosen = database;
        isKnown |= chosen != 0;
        return chosen;
    }

    /** The same for others than the machine. Any thread. */
    int selected() {
        return database;
    }

    void select(int number) {
        database = number;
    }

    @Override
    public boolean subscribes() {
        isKnown = true;
        return replies.subscribes();
    }

    @Override
    public long appliedIndex() {
        isKnown = true;
        return machines.appliedIndex();
    }

    @Override
    public int version() {
        return machines.versionInUse();
    }

    @Override
    public @Nullable String limitedUser() {
        isKnown = true;
        return visitor == null || visitor.mayAll() ? null : visitor.name();
    }

    @Override
    public void propose(Command write) {
        LocalClient client = LocalClient.ofEngine(context, machines);
        client.waitForLeaders(); // As this connection's command may, which must not overtake it then.
        Proposals.send(client, write);
    }

    /** The machine asks only for commands that others carry. */
    @Override
    public @Nullable String refusal(Command command) {
        isKnown = true;
        return visitor == null || visitor.mayAll() ? null : refusal(command, commands.lookUp(command), () -> true);
    }

    /**
     * In Redis's order: whether it has enough arguments, who asks, and what they may do.
     *
     * @param isCarried whether it belongs to a transaction; asked only if it is refused
     */
    @Nullable
    String refusal(Command command, CommandLookup lookup, BooleanSupplier isCarried) {
        Visitor who = visitor;
        if (who == null || who.mayAll()) {
            return null;
        }
        String refusal = refusal(command, lookup, who, isCarried);
        if (refusal != null || !SessionTag.isOn(command)) {
            return refusal;
        }
        Command carried = SessionTag.carried(command);
        CommandLookup inner = commands.lookUp(carried);
        // A session can't carry a built-in command, so the node refuses that command anyway.
        return inner.isBuiltIn() ? null : refusal(carried, inner, who, isCarried);
    }

    private @Nullable String refusal(Command command, CommandLookup lookup, Visitor who, BooleanSupplier isCarried) {
        CommandSpec spec = lookup.spec();
        if (spec == null) {
            if (lookup.isBuiltIn()) {
                return null; // The node refuses it, as it has no such subcommand.
            }
            spec = context.machine().commands().spec(command);
        }
        if (spec != null && !spec.arity().accepts(command.count())) {
            return invalid(spec, command);
        }
        return who.refusal(spec, command, isCarried);
    }

    private static @Nullable String invalid(CommandSpec spec, Command command) {
        try {
            spec.accept(command);
            return null;
        } catch (CommandException e) {
            return Faults.message(e);
        }
    }

    @Override
    public @Nullable Object attachment() {
        isKnown |= attachment != null;
        return attachment;
    }

    @Override
    public void attach(@Nullable Object value) {
        attachment = value;
        if (value == null && held > 0) {
            holds(0);
        }
    }

    @Override
    public boolean holds(long bytes) {
        if (!budget.accountKept(held, bytes)) {
            budget.accountKept(bytes, held);
            return false;
        }
        held = bytes;
        return true;
    }
}

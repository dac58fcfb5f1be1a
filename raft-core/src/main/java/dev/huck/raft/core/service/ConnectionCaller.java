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

/**
 * The state machine's view of the client on a connection, and the check of that client's ACL permissions. Connection's
 * thread only.
 */
final class ConnectionCaller implements Caller {
    private final ClientConnection connection;
    private final ReplyQueue replies;
    private final MachineRunner machines;
    private final ClientContext context;
    private final NodeCommands commands;
    private final @Nullable Visitor visitor;
    private final Budget budget;
    private @Nullable Object attachment;
    /** The bytes that the attachment is charged to the memory budget. */
    private long held;

    /** The selected database, which any thread may read. */
    private volatile int database;

    private boolean isKnown;

    /**
     * Creates the caller for one connection.
     *
     * @param visitor the client's login state; null for callers with all permissions, which are this process and
     *     followers that have already checked their clients' commands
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

    /** Returns a copy of the login state, for another thread that acts for this connection. */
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

    /** Resets the database, the attachment and the login to those of a new connection. */
    void reset() {
        select(0);
        attach(null);
        if (visitor != null) {
            visitor.logout();
        }
    }

    /** Starts tracking whether the state machine inspects the caller while it routes the next command. */
    void begin() {
        isKnown = false;
    }

    /**
     * Whether the state machine has learned anything about this caller, since routing began, that only this node knows.
     */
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

    /** Returns the selected database without counting that as an inspection by the state machine. Thread-safe. */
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
        client.waitForLeaders(); // The connection's own command may wait for a leader, and must not overtake this write.
        Proposals.send(client, write);
    }

    /**
     * The state machine calls this method only for commands nested in other commands, such as those of a transaction.
     */
    @Override
    public @Nullable String refusal(Command command) {
        isKnown = true;
        return visitor == null || visitor.mayAll() ? null : refusal(command, commands.lookUp(command), () -> true);
    }

    /**
     * Returns the error reply if the client may not run a command, or null. The checks follow Redis's order: arity,
     * authentication, then permissions.
     *
     * @param isCarried tells whether the command is part of a transaction; evaluated only if the command is denied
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
                return null; // The node itself rejects an unknown subcommand of a built-in command.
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

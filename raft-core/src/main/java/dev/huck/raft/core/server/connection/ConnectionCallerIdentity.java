package dev.huck.raft.core.server.connection;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.core.engine.reply.ApplicationErrors;
import dev.huck.raft.core.model.entry.SessionTag;
import dev.huck.raft.core.platform.jvm.ClientMemoryBudget;
import dev.huck.raft.core.server.acl.AclScope;
import dev.huck.raft.core.server.acl.AclUser;
import dev.huck.raft.core.server.acl.ConnectionPrincipal;
import dev.huck.raft.core.server.acl.Latin1Strings;
import dev.huck.raft.core.server.apply.StateMachineRunner;
import dev.huck.raft.core.server.machine.ProposedWriteSender;
import dev.huck.raft.core.server.queue.ReplyQueue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's view of the client on a connection, and the check of that client's ACL permissions. Connection's
 * thread only.
 */
final class ConnectionCallerIdentity implements Caller {
    private final ClientConnection connection;
    private final ReplyQueue replies;
    private final StateMachineRunner runner;
    private final SharedConnectionContext context;
    private final BuiltInCommandTable commands;
    private final String group;
    private final @Nullable ConnectionPrincipal principal;
    private final ClientMemoryBudget budget;
    private volatile @Nullable Object attachment;
    /** The bytes that the attachment is charged to the memory budget. */
    private volatile long attachmentBytes;

    private volatile boolean isNoTouch;

    /** The selected database, which any thread may read. */
    private volatile int database;

    private boolean wasInspected;

    /**
     * Creates the caller for one connection.
     *
     * @param principal the client's login state; null for callers with all permissions, which are this process and
     *     followers that have already checked their clients' commands
     */
    ConnectionCallerIdentity(
            ClientConnection connection,
            ReplyQueue replies,
            StateMachineRunner runner,
            SharedConnectionContext context,
            String group,
            @Nullable ConnectionPrincipal principal) {
        this.connection = connection;
        this.replies = replies;
        this.runner = runner;
        this.context = context;
        this.commands = context.commands();
        this.budget = context.budget();
        this.group = group;
        this.principal = principal;
    }

    @Nullable
    ConnectionPrincipal principal() {
        return principal;
    }

    /** Returns a copy of the login state, for another thread that acts for this connection. */
    @Nullable
    ConnectionPrincipal principalCopy() {
        return principal == null ? null : principal.copy();
    }

    boolean isLoggedIn() {
        return principal == null || principal.isAuthenticated();
    }

    String user() {
        return principal == null
                ? AclUser.DEFAULT
                : new String(Latin1Strings.bytes(principal.name()), StandardCharsets.UTF_8);
    }

    /** Resets the database, the attachment and the login to those of a new connection. */
    void reset() {
        select(0);
        noTouch(false);
        attach(null);
        if (principal != null) {
            principal.logout();
        }
    }

    /** Starts tracking whether the state machine inspects the caller while it routes the next command. */
    void beginRouting() {
        wasInspected = false;
    }

    /**
     * Whether the state machine has learned anything about this caller, since routing began, that only this node knows.
     */
    boolean wasInspected() {
        return wasInspected;
    }

    @Override
    public String remote() {
        wasInspected = true;
        return connection.remote();
    }

    @Override
    public String name() {
        wasInspected = true;
        return connection.name();
    }

    @Override
    public int protocol() {
        wasInspected = true;
        return connection.protocol();
    }

    @Override
    public int database() {
        int chosen = database;
        wasInspected |= chosen != 0;
        return chosen;
    }

    /** Returns the selected database without counting that as an inspection by the state machine. Thread-safe. */
    int selectedDatabase() {
        return database;
    }

    void select(int number) {
        database = number;
    }

    @Override
    public boolean subscribes() {
        wasInspected = true;
        return replies.subscribes();
    }

    @Override
    public long appliedIndex() {
        wasInspected = true;
        return runner.appliedIndex();
    }

    @Override
    public String group() {
        return group;
    }

    @Override
    public int version() {
        return runner.versionInUse();
    }

    @Override
    public @Nullable String limitedUser() {
        wasInspected = true;
        return principal == null || principal.hasAllPermissions() ? null : principal.describeForLog();
    }

    @Override
    public boolean mayUseAllKeys() {
        wasInspected = true;
        return principal == null || principal.mayUseAllKeys();
    }

    @Override
    public void propose(Command write) {
        LocalClient client = LocalClient.internal(context, runner);
        // The connection's own command may wait for a leader, and must not overtake this write.
        client.waitForLeaders();
        ProposedWriteSender.send(client, write);
    }

    /** Thread-safe. */
    @Override
    public CompletionStage<Result> info(List<String> sections) {
        LocalClient client = LocalClient.internal(context, runner);
        return client.send(Command.of("info", sections.toArray())).whenComplete((result, failure) -> client.close());
    }

    /**
     * The state machine calls this method only for commands nested in other commands, such as those of a transaction.
     */
    @Override
    public @Nullable String refusal(Command command) {
        wasInspected = true;
        return principal == null || principal.hasAllPermissions()
                ? null
                : refusal(command, commands.lookUp(command), () -> true);
    }

    /**
     * Returns the error reply if the client may not run a command, or null. The checks follow Redis's order: arity,
     * authentication, then permissions.
     *
     * @param isInTransaction tells whether the command is part of a transaction; evaluated only if the command is denied
     */
    @Nullable
    String refusal(Command command, CommandLookup lookup, BooleanSupplier isInTransaction) {
        ConnectionPrincipal user = principal;
        if (user == null || user.hasAllPermissions()) {
            return null;
        }
        String refusal = refusal(command, lookup, user, isInTransaction);
        if (refusal != null || !SessionTag.isTagged(command)) {
            return refusal;
        }
        Command carried = SessionTag.carried(command);
        CommandLookup inner = commands.lookUp(carried);
        // A session can't carry a built-in command, so the node refuses that command anyway.
        return inner.isBuiltIn() ? null : refusal(carried, inner, user, isInTransaction);
    }

    private @Nullable String refusal(
            Command command, CommandLookup lookup, ConnectionPrincipal user, BooleanSupplier isInTransaction) {
        CommandSpec spec = lookup.spec();
        if (spec == null) {
            if (lookup.isBuiltIn()) {
                return null; // The node itself rejects an unknown subcommand of a built-in command.
            }
            spec = context.machine().commands().spec(command);
        }
        if (spec != null && !spec.arity().accepts(command.count())) {
            return arityError(spec, command);
        }
        Command meant = lookup.isFound() ? null : asGroupCommand(command);
        AclScope scope = meant == null
                ? AclScope.of(spec, command, group)
                : AclScope.of(commands.lookUp(meant).spec(), meant, group);
        return user.refusal(spec, command, scope, isInTransaction);
    }

    /** Returns the {@code RAFT GROUP} command that a state machine's command stands for; null if there is none. */
    @Nullable
    Command asGroupCommand(Command command) {
        UnaryOperator<Command> translation = commands.groupCommand(command.name());
        try {
            return translation == null ? null : translation.apply(command);
        } catch (RuntimeException invalid) {
            return null; // Submitting the command reports the error.
        }
    }

    private static @Nullable String arityError(CommandSpec spec, Command command) {
        try {
            spec.accept(command);
            return null;
        } catch (CommandException e) {
            return ApplicationErrors.message(e);
        }
    }

    @Override
    public @Nullable Object attachment() {
        wasInspected |= attachment != null;
        return attachment;
    }

    @Override
    public void attach(@Nullable Object value) {
        attachment = value;
        if (value == null && attachmentBytes > 0) {
            holds(0);
        }
    }

    @Override
    public boolean holds(long bytes) {
        if (!budget.accountRetained(attachmentBytes, bytes)) {
            budget.accountRetained(bytes, attachmentBytes);
            return false;
        }
        attachmentBytes = bytes;
        return true;
    }

    /** Returns the client's transaction; null if it has neither an open transaction nor watched keys. Thread-safe. */
    @Nullable
    Transaction transaction() {
        return attachment instanceof Transaction transaction ? transaction : null;
    }

    /** Whether the client's commands are being queued for {@code EXEC}. */
    boolean isInTransaction() {
        Transaction transaction = transaction();
        return transaction != null && transaction.queuedCommands() >= 0;
    }

    /** Whether the state machine keeps an object for this connection. Thread-safe. */
    boolean hasAttachment() {
        return attachment != null;
    }

    /** Returns the declared memory of the attachment. Thread-safe. */
    long attachmentBytes() {
        return attachmentBytes;
    }

    /** Whether {@code CLIENT NO-TOUCH} is on. Thread-safe. */
    boolean isNoTouch() {
        return isNoTouch;
    }

    void noTouch(boolean isOn) {
        isNoTouch = isOn;
    }
}

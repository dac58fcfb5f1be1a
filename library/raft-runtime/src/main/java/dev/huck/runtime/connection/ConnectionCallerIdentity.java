package dev.huck.runtime.connection;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.entry.SessionId;
import dev.huck.runtime.logging.AuditLog.Actor;
import dev.huck.runtime.machine.ProposedWriteSender;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.user.AclUser;
import dev.huck.runtime.user.ConnectionPrincipal;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine's view of a client, as of the command that is being routed. Connection's thread only, unless stated
 * otherwise.
 */
public final class ConnectionCallerIdentity implements Caller, RedisCaller {
    private final ClientConnection connection;
    private final ReplyQueue replies;
    private final StateMachineRunner runner;
    private final SharedConnectionContext context;
    private final String group;
    private final ClientMemoryBudget budget;
    private volatile @Nullable Object attachment;
    /** The bytes that the attachment is charged to the memory budget. */
    private volatile long attachmentBytes;

    private volatile ConnectionSettings settings;
    /** The user of the settings' login, with the permissions in this group. */
    private volatile @Nullable ConnectionPrincipal principal;

    private boolean wasInspected;
    /** Null until it is needed for the current settings. */
    private @Nullable Actor actor;

    /** Unset until it is needed for the current settings. */
    private long userHash = SessionId.NO_USER;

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
        this.budget = context.budget();
        this.group = group;
        this.principal = principal;
        this.settings = ConnectionSettings.INITIAL.withLogin(principal == null ? null : principal.login());
    }

    void use(ConnectionSettings current) {
        if (!current.isSame(settings)) {
            settings = current;
            actor = null;
            userHash = SessionId.NO_USER;
            ConnectionPrincipal user = principal;
            ConnectionPrincipal.Login login = current.login();
            if (user != null && login != null) {
                principal = user.with(login, group);
            }
        }
    }

    /** Thread-safe. */
    ConnectionSettings settings() {
        return settings;
    }

    /** Thread-safe. */
    @Nullable
    ConnectionPrincipal principal() {
        return principal;
    }

    /** Returns the view that the state machine of another group has of the client. */
    public Caller in(String otherGroup) {
        ConnectionCallerIdentity view =
                new ConnectionCallerIdentity(connection, replies, runner, context, otherGroup, principal);
        view.use(settings);
        return view;
    }

    /** Returns a supplier of in-process clients that act as the client's current user. */
    public Supplier<Client> clientsOfCurrentUser() {
        ConnectionPrincipal user = principal;
        String remote = connection.remote();
        return () -> context.clients().openFor(remote, user);
    }

    public boolean isLoggedIn() {
        ConnectionPrincipal user = principal;
        return user == null || user.isAuthenticated();
    }

    @Override
    public String user() {
        wasInspected = true;
        ConnectionPrincipal user = principal;
        return user == null ? AclUser.DEFAULT : user.displayName();
    }

    /** Returns the client's user as an exactly-once session records it. */
    long userHash() {
        if (userHash == SessionId.NO_USER) {
            ConnectionPrincipal user = principal;
            userHash = user == null ? SessionId.DEFAULT_USER : SessionId.hashOf(user.name());
        }
        return userHash;
    }

    /** Returns the client as the audit log names it. */
    public Actor actor() {
        if (actor == null) {
            actor = new Actor(principal == null ? null : user(), connection.remote(), "", group, settings.database());
        }
        return actor;
    }

    /** Returns the client's user if group rules restrict that user; otherwise null. */
    public @Nullable AclUser userWithGroupRules() {
        ConnectionPrincipal user = principal;
        return user == null ? null : user.userWithGroupRules();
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
        return settings.name();
    }

    @Override
    public int protocol() {
        wasInspected = true;
        return settings.protocol();
    }

    @Override
    public int database() {
        int chosen = settings.database();
        wasInspected |= chosen != 0;
        return chosen;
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
    public boolean isAtShardPort() {
        return connection instanceof ShardPortConnection client && client.isAtShardPort();
    }

    @Override
    public int version() {
        return runner.startup().versionInUse();
    }

    @Override
    public @Nullable String limitedUser() {
        wasInspected = true;
        ConnectionPrincipal user = principal;
        return user == null || user.hasAllPermissions() ? null : user.describeForLog();
    }

    @Override
    public boolean mayUseAllKeys() {
        wasInspected = true;
        ConnectionPrincipal user = principal;
        return user == null || user.mayUseAllKeys();
    }

    @Override
    public boolean mayUseAllKeys(Command command, String prefix) {
        wasInspected = true;
        ConnectionPrincipal user = principal;
        if (user == null || user.hasAllPermissions()) {
            return true;
        }
        CommandSpec spec = context.machine().commands().spec(command);
        return user.mayRun(spec == null ? null : spec.keyPrefixes(same -> List.of(prefix)), command);
    }

    public boolean mayReadAllKeys() {
        wasInspected = true;
        ConnectionPrincipal user = principal;
        return user == null || user.mayReadAllKeys();
    }

    @Override
    public void propose(Command write) {
        // The connection's own command may wait for a leader, and must not overtake this write.
        ProposedWriteSender.send(context.clients().openWaitingAndForwarding(), write);
    }

    /** Thread-safe. */
    @Override
    public CompletionStage<Result> info(List<String> sections) {
        Client client = context.clients().openInternal();
        return client.send(Command.of("info", sections.toArray())).whenComplete((result, failure) -> client.close());
    }

    /**
     * The state machine calls this method only for commands nested in other commands, such as those of a transaction.
     */
    @Override
    public @Nullable String refusal(Command command) {
        wasInspected = true;
        ConnectionPrincipal user = principal;
        return user == null || user.hasAllPermissions()
                ? null
                : new CommandResolver(context)
                        .resolve(command, user, any -> true)
                        .refusal();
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
        return settings.isNoTouch();
    }
}

package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import dev.huck.raft.api.spi.SessionDetails;
import dev.huck.raft.api.spi.TrackingOptions;
import dev.huck.raft.core.engine.ConnectionMemoryView;
import dev.huck.raft.core.server.connection.ClientHandler;
import dev.huck.raft.core.server.connection.CommandSession;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The session of a client. It passes everything straight to the default group's handler until the client selects another
 * group, and from then on to a {@link ConnectionRouter}.
 */
public final class RoutingSession implements CommandSession, ConnectionMemoryView {
    private final SwitchableConnection connection;
    private final ClientHandler home;
    private final GroupLocator locator;
    private volatile @Nullable ConnectionRouter router;

    /** The tracking options that the client has set before it selects a group. */
    private @Nullable TrackingOptions tracking;
    /** The commands that the router has received since the last flush. */
    private int routedCommands;

    /** @param handlers creates the default group's handler */
    public RoutingSession(
            ClientConnection client, Function<ClientConnection, ClientHandler> handlers, GroupLocator locator) {
        this.connection = new SwitchableConnection(client);
        this.home = handlers.apply(connection);
        this.locator = locator;
    }

    @Override
    public void select(String group) {
        if (!group.equals(Groups.DEFAULT)) {
            home.onGroupSelected(group); // The router starts only with the first command.
            startRouting().select(group);
        }
    }

    private ConnectionRouter startRouting() {
        home.onRoutingStarted();
        ConnectionRouter started = new ConnectionRouter(connection, home, locator, tracking);
        router = started;
        return started;
    }

    @Override
    public ClientHandler handler() {
        return home;
    }

    @Override
    public void submit(Command command) {
        submit(command, ReadOptions.DEFAULT);
    }

    @Override
    public void submit(Command command, ReadOptions options) {
        ConnectionRouter routed = routerIfSharded();
        if (routed != null) {
            routedCommands++;
            routed.submit(command, options);
        } else if (selectsAnotherGroup(command)) {
            routedCommands++;
            startRouting().submit(command, options);
        } else {
            home.submit(command, options);
        }
    }

    /** Returns the router, and starts it once this node knows that the cluster has shards. */
    private @Nullable ConnectionRouter routerIfSharded() {
        ConnectionRouter routed = router;
        boolean mustStart = routed == null
                && locator.shards().count() > 0
                && !home.runner().isStarting()
                && home.caller().attachment() == null;
        return mustStart ? startRouting() : routed;
    }

    private boolean selectsAnotherGroup(Command command) {
        String group = NodeCommands.selectedGroup(command, home);
        return group != null
                && !group.equals(Groups.DEFAULT)
                && home.isLoggedIn()
                && !home.mustWaitForStartup(command)
                && !home.collects(command);
    }

    private <T extends @Nullable Object> T ask(Function<ClientHandler, T> question) {
        ConnectionRouter routed = router;
        return routed == null ? question.apply(home) : routed.ask(question);
    }

    private void change(Consumer<ClientHandler> change) {
        ConnectionRouter routed = router;
        if (routed == null) {
            change.accept(home);
        } else {
            routed.change(change);
        }
    }

    private void answer(Consumer<ClientHandler> operation) {
        ConnectionRouter routed = router;
        if (routed == null) {
            operation.accept(home);
        } else {
            routed.answer(operation, null);
        }
    }

    @Override
    public void reply(Consumer<ReplySink> respond) {
        ConnectionRouter routed = router;
        if (routed == null) {
            home.reply(respond);
        } else {
            // The handler may delay the reply, after a wrong password.
            routed.answer(handler -> {}, respond);
        }
    }

    @Override
    public void replyAfterAskingPeers(Command command, BiConsumer<List<String>, Reply> respond) {
        answer(handler -> handler.replyAfterAskingPeers(command, respond));
    }

    @Override
    public void unblock(Session other, boolean withError) {
        ConnectionRouter blocked = other instanceof RoutingSession session ? session.router : null;
        if (blocked == null) {
            answer(handler -> handler.unblock(other, withError));
        } else {
            answer(handler -> handler.answerLater(
                    () -> blocked.unblock(withError)
                            .thenApply(wasBlocked -> reply -> reply.integer(wasBlocked ? 1 : 0)),
                    Command.of("client", "unblock")));
        }
    }

    @Override
    public boolean knows(Command command) {
        ConnectionRouter routed = router;
        Machine machine = routed == null ? null : routed.selectedMachine();
        if (machine == null || machine.commands().specs().isEmpty()) {
            return ask(handler -> handler.knows(command));
        }
        return machine.commands().contains(command.name())
                || home.context().commands().lookUp(command).isBuiltIn();
    }

    @Override
    public boolean writes(Command command) {
        ConnectionRouter routed = router;
        if (routed == null) {
            return home.writes(command);
        }
        Machine machine = routed.selectedMachine();
        return machine == null || home.writes(command, machine);
    }

    @Override
    public boolean collects(Command command) {
        ConnectionRouter routed = router;
        return routed == null
                ? home.collects(command)
                : routed.isInTransaction()
                        && !home.context().commands().lookUp(command).hasFlag("never_queued");
    }

    @Override
    public boolean mustWaitForStartup(Command command) {
        return home.mustWaitForStartup(command);
    }

    @Override
    public boolean servesWhileFull(Command command) {
        return home.servesWhileFull(command);
    }

    @Override
    public @Nullable String login(@Nullable String user, byte[] password) {
        ConnectionRouter routed = router;
        return routed == null
                ? home.login(user, password)
                : routed.<@Nullable String>update(handler -> handler.login(user, password));
    }

    @Override
    public boolean isLoggedIn() {
        ConnectionRouter routed = router;
        return routed == null ? home.isLoggedIn() : routed.ask(ClientHandler::isLoggedIn);
    }

    @Override
    public String user() {
        return ask(ClientHandler::user);
    }

    @Override
    public @Nullable String refusal(Command command) {
        return this.<@Nullable String>ask(handler -> handler.refusal(command));
    }

    @Override
    public boolean isBusy() {
        ConnectionRouter routed = router;
        return home.isBusy() || (routed != null && routed.isBusy());
    }

    @Override
    public boolean isBlocked() {
        ConnectionRouter routed = router;
        return home.isBlocked() || (routed != null && routed.isBlocked());
    }

    @Override
    public boolean listens() {
        ConnectionRouter routed = router;
        return home.listens() || (routed != null && routed.listens());
    }

    @Override
    public boolean isSubscribed() {
        ConnectionRouter routed = router;
        return home.isSubscribed() || (routed != null && routed.isSubscribed());
    }

    @Override
    public boolean track(@Nullable TrackingOptions options) {
        ConnectionRouter routed = routerIfSharded();
        if (routed != null) {
            return routed.track(options);
        }
        boolean isAccepted = home.track(options);
        tracking = isAccepted ? options : tracking;
        return isAccepted;
    }

    @Override
    public void setCacheable(boolean isCacheable) {
        change(handler -> handler.setCacheable(isCacheable));
    }

    @Override
    public void noTouch(boolean isOn) {
        change(handler -> handler.noTouch(isOn));
    }

    @Override
    public boolean select(int database) {
        ConnectionRouter routed = routerIfSharded();
        return routed == null ? home.select(database) : routed.selectDatabase(database);
    }

    @Override
    public int database() {
        return home.database();
    }

    @Override
    public void sentError(String code) {
        home.sentError(code);
    }

    @Override
    public void handled(Command command, long nanos, @Nullable String error) {
        ask(handler -> {
            handler.handled(command, nanos, error);
            return true;
        });
    }

    @Override
    public boolean hasUser(String name) {
        return home.hasUser(name);
    }

    @Override
    public String redisVersion() {
        return home.redisVersion();
    }

    @Override
    public SessionDetails details() {
        return home.details();
    }

    @Override
    public long highestIndexShown() {
        ConnectionRouter routed = router;
        return routed == null ? home.highestIndexShown() : routed.highestIndexShown();
    }

    @Override
    public long heldBytes() {
        return home.heldBytes();
    }

    @Override
    public long recomputeHeldBytes() {
        return home.recomputeHeldBytes();
    }

    @Override
    public void reset() {
        tracking = null;
        forward(home::reset, ConnectionRouter::reset);
    }

    @Override
    public void flush() {
        ConnectionRouter routed = router;
        if (routed == null) {
            home.flush();
        } else {
            home.context().counters().commands.add(routedCommands);
            routedCommands = 0;
            routed.flush();
        }
    }

    @Override
    public void writable() {
        home.writable();
        forward(() -> {}, ConnectionRouter::writable);
    }

    @Override
    public void inputEnded() {
        forward(home::inputEnded, ConnectionRouter::inputEnded);
    }

    @Override
    public void closed() {
        forward(home::closed, ConnectionRouter::closed);
    }

    private void forward(Runnable direct, Consumer<ConnectionRouter> routed) {
        ConnectionRouter current = router;
        if (current == null) {
            direct.run();
        } else {
            routed.accept(current);
        }
    }

    @Override
    public String toString() {
        return home.toString();
    }
}

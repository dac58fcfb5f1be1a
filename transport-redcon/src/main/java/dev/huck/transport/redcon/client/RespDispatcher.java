package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.transport.redcon.resp.ReplyBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches one RESP client's commands, in order, to the transport's own command handlers or to the engine. Used only
 * on the event loop.
 */
public final class RespDispatcher {
    private final RespConnection connection;
    private final RedisSession session;
    private final RespConnectionCommands commands;
    private final boolean isOverLimit;
    private final ClientTrackingCommands tracking;

    private final RefusedTransaction transaction = new RefusedTransaction();

    private boolean hasUnflushedCommands;
    private boolean ended;
    private boolean repliesOff;
    private boolean skipNext;

    /**
     * Creates the dispatcher for a client that has just connected.
     *
     * @param isOverLimit whether the client is beyond the connection limit, and so may only use commands with the flag
     *     {@code while_full}
     */
    public RespDispatcher(
            RespConnection connection, RedisSession session, RespConnectionCommands commands, boolean isOverLimit) {
        this.connection = connection;
        this.session = session;
        connection.whenErrorIsSent(session::sentError);
        this.commands = commands;
        this.isOverLimit = isOverLimit;
        this.tracking = new ClientTrackingCommands(connection, session);
        info().session(session);
    }

    RespConnection connection() {
        return connection;
    }

    ClientInfo info() {
        return connection.info();
    }

    /** Dispatches one command. Must not be called after {@link #end}. */
    void dispatch(Command command, boolean isInline) {
        if (isOverLimit && !commands.servesWhileFull(command) && !session.servesWhileFull(command)) {
            connection.traffic().countRejected();
            end(sink -> sink.error(ClientRegistry.MAX_CLIENTS_ERROR));
            return;
        }
        boolean skipped = skipNext;
        skipNext = false;
        if (skipped) {
            mute(true);
        }
        info().command(command.name());
        hasUnflushedCommands = true;
        if (!commands.tryHandle(this, command, isInline)) {
            session.submit(command);
        }
        tracking.afterCommand(command);
        if (skipped && !repliesOff) {
            mute(false);
        }
    }

    ClientTrackingCommands tracking() {
        return tracking;
    }

    /** The state that rejects the remaining commands of a refused transaction. */
    RefusedTransaction transaction() {
        return transaction;
    }

    /**
     * Whether the engine knows this command. Always true for an unauthenticated client, which must not learn which
     * commands exist.
     */
    boolean knows(Command command) {
        return !isLoggedIn() || session.knows(command);
    }

    /** Whether a transport command must go to the engine instead, because it belongs to a transaction. */
    boolean isQueuedInTransaction(Command command) {
        return session.collects(command);
    }

    /** Chooses a database; false if there is none with this number. */
    boolean select(int database) {
        return session.select(database);
    }

    /** Whether a command may change data, so that {@code CLIENT PAUSE WRITE} delays it. */
    boolean writes(Command command) {
        return session.writes(command);
    }

    /** Whether a command must wait until the node has started. */
    boolean mustWaitForStartup(Command command) {
        return session.mustWaitForStartup(command);
    }

    /** Whether the client is authenticated and may send commands. */
    boolean isLoggedIn() {
        return session.isLoggedIn();
    }

    /**
     * Authenticates the client. The engine may delay the next reply to throttle password guessing.
     *
     * @param user null if the client sent only a password
     * @throws CommandException if the credentials are wrong
     */
    void login(@Nullable String user, byte[] password) {
        String error = session.login(user, password);
        if (error != null) {
            throw new CommandException(error);
        }
        info().user(session.user());
    }

    /**
     * Checks that the client is permitted to use a transport command.
     *
     * @throws CommandException if the client lacks the permission
     */
    void checkPermission(Command command) {
        String refusal = session.refusal(command);
        if (refusal != null) {
            throw new CommandException(refusal);
        }
    }

    /** Reports a command that the transport has handled; see {@link RedisSession#handled}. */
    void handled(Command command, long nanos, @Nullable String error) {
        session.handled(command, nanos, error);
    }

    boolean hasUser(String name) {
        return session.hasUser(name);
    }

    String redisVersion() {
        return session.redisVersion();
    }

    /** Handles {@code CLIENT NO-TOUCH}. */
    void noTouch(boolean isOn) {
        session.noTouch(isOn);
    }

    /** Answers the current command. */
    void reply(Consumer<ReplySink> respond) {
        hasUnflushedCommands = true;
        session.reply(respond);
    }

    /** Answers the current command once the other nodes have run it for their clients. */
    void replyAfterAskingPeers(Command command, BiConsumer<List<String>, Reply> respond) {
        hasUnflushedCommands = true;
        session.replyAfterAskingPeers(command, respond);
    }

    /** Like {@link #replyAfterAskingPeers}, for a command that may concern only the client with a given address. */
    void replyAfterAskingPeerOf(String address, Command kill, BiConsumer<List<String>, Reply> respond) {
        hasUnflushedCommands = true;
        session.replyAfterQuery(kill, new RemoteClientKill(address, kill, respond)::run);
    }

    /**
     * Has the other nodes run {@code CLIENT PAUSE} too. If one does not confirm that, all pauses end, and the command is refused.
     *
     * @param unpause ends this node's pause
     */
    void replyAfterPausingPeers(Command pause, Runnable unpause) {
        if (session.peerCount() == 0) {
            reply(ReplySink::ok);
            return;
        }
        hasUnflushedCommands = true;
        session.replyAfterQuery(
                pause,
                peers -> peers.ask(pause).thenCompose(answers -> {
                    if (Collections.frequency(answers, ClientPause.CONFIRMED) >= session.peerCount()) {
                        return CompletableFuture.<Consumer<Reply>>completedStage(Reply::ok);
                    }
                    unpause.run();
                    return peers.ask(Command.of("client", "unpause"))
                            .thenApply(
                                    ended -> reply -> reply.error(
                                            "ERR nothing is paused, because a member does not answer or runs an earlier release: see RAFT HEALTH"));
                }));
    }

    /** Unblocks another client, and answers the current command with the result. */
    void unblock(RedisSession other, boolean withError) {
        hasUnflushedCommands = true;
        session.unblock(other, withError);
    }

    /** Answers the current command with an error. */
    void error(String message) {
        reply(sink -> sink.error(message));
    }

    /** Changes the format of replies, starting with the current command's. */
    void changeReplyFormat(Consumer<ReplyBuffer> changeReplyFormat) {
        reply(sink -> changeReplyFormat.accept(connection.buffer()));
    }

    /** Ends the connection with a last reply, which is sent after all earlier replies. Later commands are discarded. */
    void end(Consumer<ReplySink> last) {
        ended = true;
        connection.stop();
        reply(sink -> {
            last.accept(sink);
            connection.finish();
        });
    }

    /** Answers {@code QUIT}. Tracking ends with the reply, because the socket may stay open for another second. */
    void quit() {
        if (info().tracking() != null) {
            session.reset();
        }
        end(ReplySink::ok);
    }

    /** Closes the connection at once, without a reply and without sending the earlier replies. */
    void abort() {
        ended = true;
        connection.kill();
    }

    boolean ended() {
        return ended;
    }

    /** Handles {@code CLIENT REPLY OFF}: replies are discarded from now on. */
    void repliesOff() {
        repliesOff = true;
        mute(true);
    }

    /** Handles {@code CLIENT REPLY ON}, which is itself answered, even after {@code CLIENT REPLY SKIP}. */
    void repliesOn() {
        repliesOff = false;
        mute(false);
        reply(ReplySink::ok);
    }

    /** Handles {@code CLIENT REPLY SKIP}: neither this nor the next command is answered. */
    void skipNext() {
        skipNext = !repliesOff;
    }

    /** Handles {@code RESET}: returns the connection to its initial state. */
    void reset() {
        info().name("");
        info().protocol(2);
        info().tracking(null);
        info().endpoint(MovingPushMessageSender.MovingEndpointType.UNWANTED);
        repliesOff = false;
        skipNext = false;
        transaction.end();
        session.reset();
        info().user(session.user());
        reply(sink -> {
            connection.buffer().mute(false);
            connection.buffer().resp3(false);
            sink.simple("RESET");
        });
    }

    private void mute(boolean value) {
        changeReplyFormat(buffer -> buffer.mute(value));
    }

    /** Ends a batch, so that the engine processes the submitted commands. */
    void flush() {
        if (hasUnflushedCommands) {
            hasUnflushedCommands = false;
            session.flush();
        }
    }

    /** Whether the client receives only replies, and no pushed messages. */
    boolean receivesOnlyReplies() {
        return !session.listens();
    }

    /** Called when the client has half-closed the connection. */
    void inputEnded() {
        session.inputEnded();
    }

    /** Called when the client has disconnected. */
    void closed() {
        ended = true;
        hasUnflushedCommands = false;
        session.closed();
    }
}

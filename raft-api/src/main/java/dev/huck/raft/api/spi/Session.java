package dev.huck.raft.api.spi;

import dev.huck.raft.api.Command;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The engine's side of a client connection, which receives the client's commands in order. It is unrelated to
 * exactly-once sessions. Methods are called by one thread at a time, the connection's thread; none blocks.
 */
public interface Session {

    /**
     * Submits a command. Its reply is written after those of all earlier commands. The engine checks the client's
     * rights, and answers {@code AUTH} if the transport has no {@linkplain Transport#commands such command}.
     *
     * @param command the command
     */
    void submit(Command command);

    /**
     * Submits a reply that the transport produces itself, so that the reply is sent in order with the engine's replies.
     *
     * @param respond writes exactly one reply; runs on the calling thread or on the engine's thread
     */
    void reply(Consumer<ReplySink> respond);

    /**
     * Whether a command must wait because the node is still starting. The transport then holds back the command and
     * the client's later commands, and asks again a little later. {@link #submit} rejects such a command with
     * {@code LOADING}.
     *
     * @param command a command of the engine or of the transport; it is not executed
     * @return the answer at this moment
     */
    boolean mustWaitForStartup(Command command);

    /**
     * Authenticates the client, as {@code AUTH} does. The login applies from the next command on. If the engine
     * throttles failed logins, it pauses reading and delays the transport's next reply.
     *
     * @param user the user; null if the client sent only a password
     * @param password the password; never logged
     * @return null if the client is now logged in as that user; else the error message
     */
    @Nullable
    String login(@Nullable String user, byte[] password);

    /**
     * Whether the client is authenticated and may send commands. Before that, a transport accepts only short commands.
     *
     * @return false if the client has to log in first
     */
    boolean isLoggedIn();

    /**
     * The name of the client's user.
     *
     * @return {@code default} until the client has logged in as another user
     */
    String user();

    /**
     * Checks whether the client is permitted to use a command that the transport answers itself. The engine knows such
     * commands from {@link Transport#commands}, and permits those with the flag {@code no_auth} to every client.
     *
     * @param command the command, which is valid
     * @return the error message; null if the command is permitted
     */
    @Nullable
    String refusal(Command command);

    /** Ends a batch: commands submitted since the last flush may be processed together. Called once per socket read. */
    void flush();

    /** Called when the client has read enough for {@link ClientConnection#isWritable} to be true again. */
    void writable();

    /**
     * Called when the client has half-closed the connection: it sends no more commands, but may still read replies. A
     * blocked command of this client is cancelled, because a half-closed client can't be distinguished from a client
     * that has gone; the engine then closes the connection. A transport that has paused reading calls this method as soon as
     * it knows, and may then submit the commands that were waiting, and call this method again.
     */
    void inputEnded();

    /** Called when the client has disconnected. Commands already submitted may still take effect. */
    void closed();
}

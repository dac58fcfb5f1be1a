package dev.huck.raft.api;

import org.jspecify.annotations.Nullable;

/**
 * The client connection that a command came from. It is known only while the command is routed, on the node that the
 * client is connected to. Replicated code runs on every node, so it can't depend on the caller. Nor can the code that
 * writes a write command's reply, because the client may be connected to a node that forwards its commands.
 */
public interface Caller {
    /** The absence of a caller, which is what a command sees while it is applied from the log. */
    Caller NONE = new Unknown();

    /**
     * The client's address.
     *
     * @return host:port, or another text for logs; empty if unknown
     */
    String remote();

    /**
     * The name that the client has set for its connection, as with {@code CLIENT SETNAME}.
     *
     * @return the name; empty for none
     */
    String name();

    /**
     * The user as which the client is authenticated.
     *
     * @return the user's name; {@code default} for a client that has not logged in, and for a {@link Node#client}
     */
    String user();

    /**
     * The version of RESP that the client has negotiated.
     *
     * @return 2 or 3
     */
    int protocol();

    /**
     * The group to which the client has sent the command. A takeover of the connection needs it, because its
     * handler runs on the client's node, which may have no replica of the group.
     *
     * @return the group's name
     */
    String group();

    /**
     * The index of the last log entry that this node has applied.
     *
     * @return the log index
     */
    long appliedIndex();

    /**
     * The version of the state machine's commands that the cluster uses, as far as this node knows. See
     * {@link Machine#versions}.
     *
     * @return the version; 0 if the node does not know it yet, as just after startup
     */
    int version();

    /**
     * Checks whether the client is permitted to run a command. The node checks only the commands that a client sends,
     * so a state machine calls this for commands that it has queued or that are nested in another command.
     *
     * @param command the command
     * @return the error message; null if the client may run the command
     */
    @Nullable
    String refusal(Command command);

    /**
     * The name of the client's user, if that user's permissions are restricted. Use it for a command whose nested
     * commands are known only when it is applied, such as a script: {@linkplain Applier#replace replace} the command by
     * one that has this name as an argument and the flag {@code internal}, so that restricted users can't send it
     * directly, and call {@link WriteContext#permission} for each nested command.
     *
     * <p>Only the log of the group {@link Groups#DEFAULT} has the users. In any other group the name is therefore followed
     * by a space and the user's rules, without passwords. Pass the whole text on, and show only its first word.
     *
     * @return the text, with one character for each of its bytes; null if the client has all permissions
     */
    @Nullable
    String limitedUser();

    /**
     * Whether the client's user may read and write all keys. The node checks only the keys that a command names, so a
     * state machine calls this method for a command that reaches other keys.
     *
     * @return false if ACL key patterns restrict the user
     */
    boolean mayUseAllKeys();

    /**
     * Whether the client's user could still run a command if that command also reached all keys with a prefix. Unlike
     * {@link #refusal}, this method records no denial.
     *
     * @param command a command of the state machine
     * @param prefix the prefix, as in {@link CommandSpec#keyPrefixes(java.util.function.Function)}
     * @return false if the user's rules for that command leave out a key with the prefix
     */
    boolean mayUseAllKeys(Command command, String prefix);

    /**
     * Submits a write on the state machine's behalf, to replicate a fact that only this node knows, such as the size of
     * its heap. The node sends the write at once, with all permissions, and discards the reply. The write usually
     * reaches the log before the command that is being routed, but it may also be lost. It is never redirected.
     *
     * @param write the write command; passed to {@link Machine#command} before this method returns
     */
    void propose(Command write);

    /** A caller without an identity, to whom no permission check applies. */
    class Unknown implements Caller {
        /** Creates a caller that is not {@link #NONE}. */
        public Unknown() {}

        @Override
        public String remote() {
            return "";
        }

        @Override
        public String name() {
            return "";
        }

        @Override
        public String user() {
            return "default";
        }

        @Override
        public int protocol() {
            return 2;
        }

        @Override
        public String group() {
            return Groups.DEFAULT;
        }

        @Override
        public long appliedIndex() {
            return 0;
        }

        @Override
        public int version() {
            return 0;
        }

        @Override
        public @Nullable String refusal(Command command) {
            return null;
        }

        @Override
        public @Nullable String limitedUser() {
            return null;
        }

        @Override
        public boolean mayUseAllKeys() {
            return true;
        }

        @Override
        public boolean mayUseAllKeys(Command command, String prefix) {
            return true;
        }

        @Override
        public void propose(Command write) {}
    }
}

package dev.huck.raft.api.spi;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients' scripts as parts of replicated writes. What a script does depends only on its text, on what it is given, and on
 * the replies to its commands: every node gets the same. A script sees nothing of earlier ones.
 *
 * <p><b>Threading.</b> One call at a time.
 */
public interface ScriptEngine extends AutoCloseable {

    /**
     * A script's text.
     *
     * @param name what errors call it; the same text always has the same name
     * @param source its text
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Script(String name, byte[] source) {}

    /** What one run of a script is given, and what it can do. */
    interface Run {
        /**
         * The keys that the client has named.
         *
         * @return the script may change the list's copy, not the list
         */
        List<byte[]> keys();

        /**
         * The other arguments.
         *
         * @return in order
         */
        List<byte[]> arguments();

        /**
         * Where its random numbers come from.
         *
         * @return the same on every node
         */
        RandomGenerator random();

        /**
         * Runs a command of the script.
         *
         * @param command the command
         * @param reply takes its reply
         * @throws CommandException if it fails; then its reply is discarded
         * @throws IOException as {@link dev.huck.raft.api.WriteHandler#run}
         */
        void call(Command command, Reply reply) throws IOException;

        /**
         * Whether the script's caller has the right to run a command.
         *
         * @param command the command; it is not run
         * @return true by default
         * @throws CommandException if there is no such command
         */
        default boolean mayCall(Command command) {
            return true;
        }

        /**
         * How many bytes of strings the heap has room for now, in one command or in the script's reply. Asked only for more than a
         * megabyte.
         *
         * @return the same on every node; by default, the engine's own limit holds
         */
        default long longest() {
            return Long.MAX_VALUE;
        }
    }

    /**
     * A function of a library.
     *
     * @param name by which clients call it
     * @param description null for none
     * @param flags such as {@code no-writes}
     */
    record Function(String name, @Nullable String description, List<String> flags) {}

    /**
     * Checks whether a text is a script.
     *
     * @param script the text
     * @throws CommandException if it is not, with the place of the error
     */
    void check(Script script);

    /**
     * Runs a script and replies what it returns.
     *
     * <p><b>On failure.</b> What its commands have done stays. A script that takes too many steps or too much memory ends at the
     * same place on every node.
     *
     * @param script the script
     * @param run what it is given
     * @param reply takes one reply, which may be an error
     * @throws CommandException if it is no script, fails, or is stopped
     * @throws IOException as {@link Run#call}
     */
    void run(Script script, Run run, Reply reply) throws IOException;

    /**
     * Finds out which functions a text registers.
     *
     * @param library the text
     * @return the functions, in order
     * @throws CommandException if it is no library, or fails
     */
    List<Function> functions(Script library);

    /**
     * Calls a function of a library, as {@link #run} runs a script. The library begins anew each time, so what it has kept in
     * variables is gone: it would not be the same on a node that was started later.
     *
     * @param library has the function
     * @param function its name
     * @param run what it is given
     * @param reply takes one reply, which may be an error
     * @throws CommandException if it fails, or is stopped
     * @throws IOException as {@link Run#call}
     */
    void call(Script library, String function, Run run, Reply reply) throws IOException;

    /** Frees everything. */
    @Override
    void close();
}

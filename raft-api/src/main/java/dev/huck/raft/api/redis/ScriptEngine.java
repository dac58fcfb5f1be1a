package dev.huck.raft.api.redis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients' scripts as parts of replicated writes. A script's behaviour depends only on its source, its inputs and
 * the replies to its commands, so every node gets the same result. No state carries over from one script run to the
 * next.
 *
 * <p><b>Threading.</b> One call at a time.
 */
public interface ScriptEngine extends AutoCloseable {

    /**
     * The source code of a script or function library.
     *
     * @param name the script's name in error messages; the same source always has the same name
     * @param source the source code
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Script(String name, byte[] source) {}

    /** The inputs of one script run, and the script's access to commands. */
    interface Run {
        /**
         * The keys that the client has declared for the script.
         *
         * @return the keys; the script may modify a copy of the list, but not the list itself
         */
        List<byte[]> keys();

        /**
         * The script's arguments other than its keys.
         *
         * @return the arguments, in order
         */
        List<byte[]> arguments();

        /**
         * The source of the script's random numbers.
         *
         * @return a generator that yields the same numbers on every node
         */
        RandomGenerator random();

        /**
         * Runs a command on behalf of the script.
         *
         * @param command the command
         * @param reply receives the command's reply
         * @throws CommandException if the command fails; then its partial reply is discarded
         * @throws IOException as {@link dev.huck.raft.api.WriteHandler#run}
         */
        void call(Command command, Reply reply) throws IOException;

        /**
         * Whether the script's caller has permission to run a command.
         *
         * @param command the command; it is not run
         * @return true by default
         * @throws CommandException if there is no such command
         */
        default boolean mayCall(Command command) {
            return true;
        }

        /**
         * The maximum total size of the strings in one command or in the script's reply, in bytes, given the available
         * heap. Called only for sizes above a megabyte.
         *
         * @return a limit that is the same on every node; by default, only the script engine's own limit applies
         */
        default long longest() {
            return Long.MAX_VALUE;
        }

        /**
         * The maximum length of source code that the script compiles while it runs, in bytes.
         *
         * @return a limit that is the same on every node; by default, only the script engine's own limit applies
         */
        default long longestSource() {
            return Long.MAX_VALUE;
        }

        /**
         * The number of steps after which the script is stopped; a step is roughly one instruction. The limit may
         * change while the script runs. Revision 1 of the Lua engine has a fixed limit instead.
         *
         * @return a limit that is the same on every node; five billion by default
         */
        default long maxSteps() {
            return 5_000_000_000L;
        }

        /**
         * The bytes of retained memory above which the script is stopped. The limit may change while the script runs.
         * Revision 1 of the Lua engine has a fixed limit instead.
         *
         * @return a limit that is the same on every node; 512 MB by default
         */
        default long maxMemory() {
            return 512 << 20;
        }

        /**
         * Reports that the script has exceeded a limit that Redis does not have. The script may catch the error, so the caller ends it
         * through {@link #maxSteps} if it undoes such scripts.
         *
         * @param error the error reply
         */
        default void onLimit(String error) {}

        /**
         * Returns the reply for a script that raises or returns an error.
         *
         * @param error the script's error
         * @return that error by default
         */
        default String errorReply(String error) {
            return error;
        }
    }

    /**
     * A function that a script library registers.
     *
     * @param name the name by which clients call the function
     * @param description null for none
     * @param flags such as {@code no-writes}
     */
    record Function(String name, @Nullable String description, List<String> flags) {}

    /**
     * Checks a script's syntax without running the script.
     *
     * @param script the script
     * @throws CommandException if the source is invalid, with the position of the error
     */
    void check(Script script);

    /**
     * Runs a script and writes its return value as the reply.
     *
     * <p><b>On failure.</b> The engine undoes none of the commands that the script has already run. A script that
     * takes too many steps or too much memory is stopped at the same point on every node.
     *
     * @param script the script
     * @param run the script's inputs
     * @param reply receives one reply, which may be an error
     * @throws CommandException if the script is invalid, fails, or is stopped
     * @throws IOException as {@link Run#call}
     */
    void run(Script script, Run run, Reply reply) throws IOException;

    /**
     * Lists the functions that a library registers.
     *
     * @param library the library's source
     * @return the functions, in order
     * @throws CommandException if the source is not a valid library, or fails
     */
    List<Function> functions(Script library);

    /**
     * Calls a function of a library, as {@link #run} runs a script. The library is initialized again for each call, so
     * its variables do not persist: their values would differ on a node that was started later.
     *
     * @param library the library that contains the function
     * @param function the function's name
     * @param run the function's inputs
     * @param reply receives one reply, which may be an error
     * @throws CommandException if the function fails, or is stopped
     * @throws IOException as {@link Run#call}
     */
    void call(Script library, String function, Run run, Reply reply) throws IOException;

    /** Frees the script engine's resources. */
    @Override
    void close();
}

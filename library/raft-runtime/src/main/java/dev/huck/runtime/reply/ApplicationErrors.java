package dev.huck.runtime.reply;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.UnescapedErrors;
import dev.huck.raft.api.internal.MissingArgumentException;
import dev.huck.raft.api.internal.ReservedErrors;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs exceptions thrown by application code, and turns them into error replies for the client. */
public final class ApplicationErrors {
    /** The reply to a read that a failure of the table store has ended. The application is not to blame, and other nodes can answer. */
    public static final String UNREADABLE_TABLES =
            "MACHINE this node can't read its tables, and is stopping; nothing was done, ask another node";

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationErrors.class);
    /**
     * After this many exceptions, only every thousandth is logged: a client that triggers a bug can repeat it a million
     * times.
     */
    private static final long MAX_FULLY_LOGGED = 100;

    private static final AtomicLong SEEN = new AtomicLong();

    private ApplicationErrors() {}

    /** Returns the error reply for a command whose routing pass threw an exception. */
    public static String inRouting(Object what, Throwable thrown) {
        if (isClientError(thrown)) {
            return message(thrown);
        }
        if (thrown instanceof OutOfMemoryError) {
            LOG.warn("the heap had no room to check {}", what);
            return "OOM the heap has no room to check this command; nothing was done: send less at once, or start all nodes with a"
                    + " larger heap (-Xmx)";
        }
        log("the routing pass of " + what, thrown);
        return "ERR internal error before the command was taken on (see the log of the node)";
    }

    /** Returns the error reply for a command that was executed, but threw an exception while writing its reply. */
    public static String inReply(Object what, Throwable thrown) {
        if (isClientError(thrown)) {
            return message(thrown);
        }
        log("the reply to " + what, thrown);
        return "ERR internal error in the reply (see the log of the node)";
    }

    /** Returns the error reply for a read command that threw an exception. */
    public static String inRead(Object what, Throwable thrown) {
        if (isClientError(thrown)) {
            return message(thrown);
        }
        log("the read " + what, thrown);
        return "ERR internal error in the read (see the log of the node)";
    }

    /**
     * Returns the result of a failed write: a fixed text, so that it is the same on every node whatever the exception
     * says.
     */
    public static String inWrite(Object what, long index, Throwable thrown) {
        log("the write " + what + " at index " + index, thrown);
        return inWrite(index);
    }

    /** Returns the error reply for a write that failed at this log index, without logging it. */
    public static String inWrite(long index) {
        return "ERR internal error at index " + index + " (see the log of the node)";
    }

    /** Returns the error reply for a write that has thrown an {@link Error}, and that all nodes skip. */
    public static String dropped(long index) {
        return "ERR internal error at index " + index
                + ": the command was dropped and changed nothing (see the log of the node)";
    }

    /** Returns a state machine's error as it is sent, so that no node or client takes it for one of Huck's. */
    public static String escaped(Machine machine, String error) {
        return machine.capability(UnescapedErrors.class)
                        .filter(errors -> errors.isSentUnescaped(error))
                        .isPresent()
                ? error
                : ReservedErrors.escape(error);
    }

    /** Whether the exception was caused by the client's command, and not by a bug in the code that ran the command. */
    private static boolean isClientError(Throwable thrown) {
        return thrown instanceof CommandException || thrown instanceof MissingArgumentException;
    }

    /** Returns the error message of a failed command. */
    public static String message(Throwable e) {
        String message = e.getMessage();
        return message == null || message.isEmpty() ? "ERR failed" : message;
    }

    private static void log(String what, Throwable thrown) {
        long seen = SEEN.incrementAndGet();
        if (seen <= MAX_FULLY_LOGGED || seen % 1_000 == 0) {
            LOG.error(
                    "{} failed (fault {} of application code in this process). If the exception is meant for the caller,"
                            + " declare it in the typed service's method, or throw a CommandException instead",
                    what,
                    seen,
                    thrown);
        }
    }
}

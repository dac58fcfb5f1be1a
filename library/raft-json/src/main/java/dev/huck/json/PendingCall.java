package dev.huck.json;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.ReservedErrors;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A call in a {@link SessionPipeline}, whose lock guards the mutable fields. */
final class PendingCall {
    /** The command that carries a write with its idempotency key. */
    static final String KEYED_COMMAND = "huck.once";

    final Command command;
    final boolean isWrite;
    final @Nullable ReadOptions readOptions;
    final @Nullable ObservedCall observed;
    final CompletableFuture<Result> future = new CompletableFuture<>();
    private final @Nullable String key;

    long deadline;

    /** A write's sequence number in the current session; 0 until the write is sent. */
    long number;

    /** When the latest attempt was sent. */
    long sentAt;

    boolean mayBeExecuted;

    /** Whether the deadline has passed, and the caller has been told. */
    boolean isExpired;

    /** The answer to the latest attempt; null while that attempt is in flight. */
    @Nullable
    Answer answer;

    PendingCall(Command command, boolean isWrite, CallOptions options, @Nullable ObservedCall observed) {
        this.command = command;
        this.isWrite = isWrite;
        this.observed = observed;
        readOptions = isWrite ? null : options.reads();
        key = options.key();
    }

    /** Returns the command for an attempt of a write. */
    Command inSession(long session, long firstUnanswered) {
        int start = key == null ? 6 : 8;
        Object[] words = new Object[start + command.count()];
        words[0] = "SESSION";
        words[1] = "DO";
        words[2] = session;
        words[3] = number;
        words[4] = firstUnanswered;
        if (key != null) {
            words[5] = KEYED_COMMAND;
            words[6] = key;
        }
        words[start - 1] = command.name();
        for (int i = 0; i < command.count(); i++) {
            words[start + i] = command.bytes(i);
        }
        return Command.of("RAFT", words);
    }

    /** Returns the exception for this call, if it gets no result. */
    RuntimeException failure(boolean isUnknown, String reason) {
        if (!isUnknown && ReservedErrors.isMissingGroup(reason)) {
            return new CommandException(reason);
        }
        String name = command.name();
        return isUnknown
                ? new HuckException.OutcomeUnknown("UNKNOWN '" + name + "' may have been executed once: " + reason)
                : new HuckException.Busy("BUSY '" + name + "' was not executed: "
                        // A read has no effect, whatever became of its last attempt.
                        + reason.replaceFirst("^UNKNOWN (.*?)(: the command may have been executed.*)?$", "$1"));
    }
}

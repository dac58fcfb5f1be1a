package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import io.lettuce.core.RedisCommandExecutionException;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Explains why a connection attempt failed. */
final class ConnectFailures {
    private ConnectFailures() {}

    /** Creates an exception that names the node and the root cause, which is the most informative one. */
    static IOException wrap(String address, Throwable failure) {
        Throwable inner = failure;
        while (inner.getCause() != null) {
            inner = inner.getCause();
        }
        return new IOException("can't connect to " + address + ": " + inner.getMessage(), failure);
    }

    /** Returns a failure's message, unwrapping a {@code CompletionException}. */
    static String message(@Nullable Throwable failure) {
        Throwable named = failure instanceof CompletionException ? failure.getCause() : failure;
        return named == null ? "" : String.valueOf(named.getMessage());
    }

    /** Returns the node's error reply if the failure was a rejected login, a missing permission or a missing group. */
    static Optional<Answer> permanentError(@Nullable Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof CommandException && each.getMessage() != null) {
                Result.Error error = new Result.Error(each.getMessage());
                if (Set.of("NOPERM", "NOTFOUND").contains(ReplyClassifier.code(error))) {
                    return Optional.of(Answer.of(error));
                }
            }
            if (each instanceof RedisCommandExecutionException && each.getMessage() != null) {
                Result.Error error = new Result.Error(each.getMessage());
                switch (ReplyClassifier.code(error)) {
                    case "WRONGPASS", "NOAUTH", "NOPERM", "DENIED" -> {
                        return Optional.of(ReplyClassifier.refused(error));
                    }
                    default -> {}
                }
            }
        }
        return Optional.empty();
    }
}

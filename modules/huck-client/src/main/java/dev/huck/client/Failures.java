package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import io.lettuce.core.RedisCommandExecutionException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Why a connection could not be made. */
final class Failures {
    private Failures() {}

    /** Names the node and the innermost cause, which says most. */
    static IOException at(String address, Throwable failure) {
        Throwable inner = failure;
        while (inner.getCause() != null) {
            inner = inner.getCause();
        }
        return new IOException("can't connect to " + address + ": " + inner.getMessage(), failure);
    }

    /** What a failure says that may be wrapped in one of the JDK. */
    static String text(@Nullable Throwable failure) {
        Throwable named = failure instanceof CompletionException ? failure.getCause() : failure;
        return named == null ? "" : String.valueOf(named.getMessage());
    }

    /** The node's reply, if it does not let this user in. */
    static Optional<Answer> refusal(@Nullable Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof RedisCommandExecutionException && each.getMessage() != null) {
                Result.Error error = new Result.Error(each.getMessage());
                switch (Replies.code(error)) {
                    case "WRONGPASS", "NOAUTH", "NOPERM", "DENIED" -> {
                        return Optional.of(Replies.refused(error));
                    }
                    default -> {}
                }
            }
        }
        return Optional.empty();
    }
}

package dev.huck.raft.api.internal;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How one attempt of a {@link SessionPipeline} has ended.
 *
 * @param result null unless the command was executed and answered
 * @param integer the result if it is an integer; otherwise 0
 * @param isUnknown whether a command without a result may have been executed
 * @param error why there is no result; otherwise empty
 */
public record Attempt<R>(@Nullable R result, long integer, boolean isUnknown, String error) {
    public static <R> Attempt<R> answered(R result, long integer) {
        return new Attempt<>(result, integer, false, "");
    }

    public static <R> Attempt<R> failed(boolean isUnknown, String error) {
        return new Attempt<>(null, 0, isUnknown, error);
    }

    boolean isAnswered() {
        return result != null;
    }

    R requireResult() {
        return Objects.requireNonNull(result);
    }
}

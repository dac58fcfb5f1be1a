package dev.huck.coordination.http;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of the changes that the state keeps, as {@code CHANGES} returns it.
 *
 * @param isGone whether changes are missing before the first one
 * @param newest the number of the newest change that this node has applied
 * @param until nothing up to this change is missing in the events
 * @param events as many as fit into a reply
 */
record Window(boolean isGone, long newest, long until, List<Fields> events) {

    /** Reads a reply; null if the node could not answer now. */
    static @Nullable Window of(Answer answer) {
        if (answer.result() instanceof Result.Error error) {
            return error.message().startsWith("GONE ") ? new Window(true, 0, 0, List.of()) : null;
        }
        Fields all = Fields.of(answer.result());
        return new Window(false, all.number("newest"), all.number("until"), all.maps("events"));
    }
}

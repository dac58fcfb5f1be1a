package dev.huck.coordination.watch;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed reply to {@code CHANGES}: a range of the change history.
 *
 * @param isGone whether the requested changes have already left the history
 * @param newest the number of the newest change that this node has applied
 * @param until the events include every matching change up to this number
 * @param events the matching changes, as many as fit into one reply
 */
public record TreeChangesReply(boolean isGone, long newest, long until, List<ReplyFields> events) {

    /** Parses a reply; returns null for any error other than {@code GONE}. */
    public static @Nullable TreeChangesReply of(Answer answer) {
        if (answer.result() instanceof Result.Error error) {
            return error.message().startsWith("GONE ") ? new TreeChangesReply(true, 0, 0, List.of()) : null;
        }
        ReplyFields all = ReplyFields.of(answer.result());
        return new TreeChangesReply(false, all.number("newest"), all.number("until"), all.maps("events"));
    }
}

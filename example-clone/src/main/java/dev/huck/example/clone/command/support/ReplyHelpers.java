package dev.huck.example.clone.command.support;

import dev.huck.raft.api.Reply;
import org.jspecify.annotations.Nullable;

/** Helper methods for replies that many commands send. */
public final class ReplyHelpers {
    private ReplyHelpers() {}

    public static void bulkOrNil(Reply reply, byte @Nullable [] value) {
        if (value == null) {
            reply.nil();
        } else {
            reply.bulk(value);
        }
    }
}

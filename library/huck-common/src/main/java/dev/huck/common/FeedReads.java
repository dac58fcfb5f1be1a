package dev.huck.common;

import dev.huck.raft.api.Command;
import java.util.stream.IntStream;

/** Recognizes the reads of the feed, for Huck's clients. */
public final class FeedReads {
    private FeedReads() {}

    /** Whether a command may wait for events, and so needs a connection of its own. */
    public static boolean isBlocking(Command command) {
        return command.count() > 4
                && command.name().equals("raft")
                && command.is(0, "feed")
                && command.is(1, "read")
                && IntStream.range(3, command.count()).anyMatch(i -> command.is(i, "block"));
    }
}

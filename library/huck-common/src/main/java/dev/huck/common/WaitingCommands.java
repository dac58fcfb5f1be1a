package dev.huck.common;

import dev.huck.raft.api.Command;
import java.util.stream.IntStream;

/** Recognizes the reads of the feed and the waiting calls of typed services, for Huck's clients. */
public final class WaitingCommands {
    /** Carries a proxy's call of a method that may wait. Cancelling the future that a client returns for it cancels the call. */
    public static final String CALL = "huck.wait";

    private WaitingCommands() {}

    /** Whether a command may wait, and so needs a connection of its own. */
    public static boolean isBlocking(Command command) {
        return command.name().equals(CALL) || isFeedRead(command);
    }

    private static boolean isFeedRead(Command command) {
        return command.count() > 4
                && command.name().equals("raft")
                && command.is(0, "feed")
                && command.is(1, "read")
                && IntStream.range(3, command.count()).anyMatch(i -> command.is(i, "block"));
    }
}

package dev.huck.runtime.shard;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.SessionTag;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the numbers of a client session that a shard must skip. A shard runs a session's commands in the order of their numbers, but
 * gets only the commands for its own keys. A number is skipped only if this connection has seen it go to another shard, so a command
 * that was lost still holds up the later commands of its shard. Guarded by the router's lock.
 */
final class SessionGaps {
    /** The most sessions that are tracked. The client of another session gets {@code GAP}, and sends its commands again. */
    private static final int MAX_SESSIONS = 64;

    /** The consecutive numbers of one session that the client has sent last. */
    private static final class Sequence {
        final long first;
        final Map<Integer, Long> lastByShard = new HashMap<>();
        long last;

        Sequence(long first) {
            this.first = first;
        }
    }

    /** By session id, least recently used first. */
    private final Map<Long, Sequence> sequences = new LinkedHashMap<>();

    /** Records that a command goes to a shard. Returns the command that must precede it there; null if none is needed. */
    @Nullable
    Command skipBefore(SessionTag tag, int shard) {
        Sequence sequence = sequences.remove(tag.session());
        if (sequence == null || sequence.last != tag.sequence() - 1) {
            sequence = new Sequence(tag.sequence());
        }
        sequences.put(tag.session(), sequence);
        if (sequences.size() > MAX_SESSIONS) {
            sequences.remove(sequences.keySet().iterator().next());
        }
        sequence.last = tag.sequence();
        Long previous = sequence.lastByShard.put(shard, tag.sequence());
        long from = Math.max(tag.firstUnanswered(), previous == null ? sequence.first : previous + 1);
        return from == tag.sequence()
                ? null
                : Command.of(
                        SessionTag.ENGINE,
                        "session",
                        "skip",
                        tag.session(),
                        from,
                        tag.firstUnanswered(),
                        tag.sequence() - 1);
    }
}

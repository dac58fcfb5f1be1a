package dev.huck.example.clone.streams;

import dev.huck.example.clone.common.Waiting;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Blocks {@code XREAD} and {@code XREADGROUP} until one of their streams has new entries. */
final class StreamWaiting {
    private final Waiting waiting;
    private final Queues queues;

    StreamWaiting(Database database, Queues queues) {
        waiting = new Waiting(database, queues);
        this.queues = queues;
    }

    /**
     * Blocks the command. Returns false if the command has no {@code BLOCK} option or may not block, and so has to
     * reply immediately.
     */
    boolean begins(WriteContext context, StreamReadOptions options) {
        Duration patience = options.patience();
        int first = options.firstKey();
        return patience != null
                && waiting.begins(
                        context, options.command(), first, first + options.size(), Value.Kind.STREAM, patience);
    }

    /**
     * Returns the streams of a woken command in the order in which they became ready. As in Redis, the command is
     * served from only the first stream that got an entry.
     */
    List<Integer> order(WriteContext context, StreamReadOptions options) {
        return IntStream.range(0, options.size())
                .boxed()
                .sorted(Comparator.comparingInt(stream -> queues.before(context, options.key(stream))))
                .toList();
    }
}

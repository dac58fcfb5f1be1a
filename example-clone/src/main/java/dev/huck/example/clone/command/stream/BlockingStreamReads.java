package dev.huck.example.clone.command.stream;

import dev.huck.example.clone.command.blocking.BlockingPops;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Blocks {@code XREAD} and {@code XREADGROUP} until one of their streams has new entries. */
final class BlockingStreamReads {
    private final BlockingPops blocking;
    private final ReadyKeys readyKeys;

    BlockingStreamReads(Database database, ReadyKeys readyKeys) {
        blocking = new BlockingPops(database, readyKeys);
        this.readyKeys = readyKeys;
    }

    /**
     * Blocks the command. Returns false if the command has no {@code BLOCK} option or may not block, and so has to
     * reply immediately.
     */
    boolean tryBlock(WriteContext context, StreamReadOptions options) {
        Duration timeout = options.timeout();
        int first = options.firstKey();
        return timeout != null
                && blocking.tryBlock(
                        context,
                        options.command(),
                        first,
                        first + options.size(),
                        StoredValue.DataType.STREAM,
                        timeout);
    }

    /**
     * Returns the streams of a woken command in the order in which they became ready. As in Redis 7.0, the command
     * is served from only the first stream that got an entry.
     */
    List<Integer> streamsInReadyOrder(WriteContext context, StreamReadOptions options) {
        return IntStream.range(0, options.size())
                .boxed()
                .sorted(Comparator.comparingInt(stream -> readyKeys.readyOrder(context, options.key(stream))))
                .toList();
    }
}

package dev.huck.example.clone.migrate;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Tells which of the source's streams have commands for which groups, numbered as in {@link CommandSplitter}.
 *
 * @param layout the {@link MigrationSource#layout}
 * @param streams the number of streams; 1 for files
 * @param isOneToOne whether each stream has exactly the slots of one shard
 */
record StreamRouting(String layout, int streams, boolean isOneToOne) {
    static final StreamRouting FILES = new StreamRouting("", 1, false);

    static StreamRouting of(MigrationSource source, int shards) {
        int streams = source.streams().size();
        return new StreamRouting(source.layout(), streams, source instanceof HuckSource && streams == shards);
    }

    /** The default group gets its functions from the first stream. */
    boolean feeds(int stream, int group) {
        return !isOneToOne || stream == firstStreamOf(group);
    }

    int firstStreamOf(int group) {
        return isOneToOne ? Math.max(0, group - 1) : 0;
    }

    List<Integer> streamsOf(int group) {
        return IntStream.range(0, streams)
                .filter(stream -> feeds(stream, group))
                .boxed()
                .toList();
    }
}

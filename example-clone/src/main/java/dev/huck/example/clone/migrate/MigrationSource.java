package dev.huck.example.clone.migrate;

import dev.huck.raft.api.CommandTable;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What {@code follow} copies: a Redis, a Redis Cluster, or a Huck cluster. Each part of its keys has a replication stream. */
interface MigrationSource {
    /** The replication stream of a Redis server, or of a group of a Huck cluster. */
    interface SourceStream {
        /** Returns the server to ask after a number of attempts that have failed. */
        ServerEndpoint server(int failures);

        /** Returns the group of a Huck cluster; null for Redis. */
        @Nullable
        String group();

        StreamEnd end() throws InterruptedException;

        /** Returns about how many bytes before its end the stream can be continued. */
        long backlogBytes() throws InterruptedException;
    }

    /** What a source knows about a position of its stream. */
    enum History {
        /** The source has had all writes up to the position. */
        SHARED,
        /** The source lacks some of these writes. */
        DIVERGED,
        /** The source's history does not reach back that far, or belongs to another stream. */
        UNKNOWN
    }

    /** The current end of a stream. */
    interface StreamEnd {
        /** Returns the replication offset: the number of command bytes that the source has produced for its replicas. */
        long offset();

        /** Whether the stream has passed through the position. */
        boolean sharesHistoryWith(RedisReplicationPosition position);

        /** Judges a position that was reached before this end was read. */
        History historyOf(RedisReplicationPosition position);
    }

    /** Returns the streams in the order of their slots. */
    List<? extends SourceStream> streams();

    /** Describes the assignment of slots to several streams; empty for one stream. */
    String layout();

    /** Returns the databases that have keys, such as {@code db1}. */
    List<String> databases() throws InterruptedException;

    /** Returns the cluster id of a Huck cluster, or the run id of each Redis master. */
    List<String> identities() throws InterruptedException;

    /** Returns servers that can say what the source is, and what it follows. */
    List<ServerEndpoint> endpoints();

    /** Returns the splitter for one stream's commands. */
    CommandSplitter splitter(int stream, Supplier<CommandTable> commands, int shards, String advice);

    /** Refuses a target that is the source itself. */
    default void requireOtherThan(MigrationTargetClient target) throws InterruptedException {}

    /** Called regularly during the copy. Throws if the streams no longer cover all keys. */
    default void watch() {}

    /** Like {@link #watch}, but also throws if it can't tell. */
    default void requireUnchanged() {}

    /** Checks that the first stream, from which the functions are copied, has all of them. */
    void requireSameFunctions() throws InterruptedException;

    SourceFence fence();

    default List<StreamEnd> ends() throws InterruptedException {
        return ParallelRequests.<SourceStream, StreamEnd>map(streams(), SourceStream::end);
    }

    /** Refuses a position that belongs to another assignment of slots. */
    default void requireLayoutOf(MigrationPosition position) {
        if (!position.layout().equals(layout())
                || position.sources().size() != streams().size()) {
            throw new MigrationException(
                    MigrationException.DATA_CONFLICT,
                    "the cluster has a copy of another source, or the source has moved slots since the copy began: run follow"
                            + " with --replace to copy everything again");
        }
    }
}

package dev.huck.example.clone.command.dump;

import dev.huck.raft.api.Node;
import dev.huck.raft.api.redis.RedisHooks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The Redis and Valkey servers that follow this replica, for {@code INFO replication} and {@code WAIT}. Programs such as
 * {@code follow} are left out, because clients send reads to the listed addresses and wait for all listed replicas. Thread-safe.
 */
final class ConnectedFollowers {
    private final List<Entry> servers = new CopyOnWriteArrayList<>();

    /** One link, which is listed until it is closed. */
    final class Entry implements AutoCloseable {
        private final FollowerHandshake handshake;
        private final RdbDownloadStream download;
        private final Node replica;

        /** Stands for the first acknowledgement of a follower that continues. */
        private volatile RdbDownloadStream.@Nullable Acknowledgement start;

        private Entry(FollowerHandshake handshake, RdbDownloadStream download, Node replica) {
            this.handshake = handshake;
            this.download = download;
            this.replica = replica;
        }

        /** @param offset where the follower continues; 0 after a dump */
        void onStreaming(long offset) {
            start = offset == 0 ? null : new RdbDownloadStream.Acknowledgement(offset, System.nanoTime());
        }

        private RedisHooks.ReplicationInfo.Follower describe() {
            RdbDownloadStream.Acknowledgement last = download.acknowledgement();
            last = last == null ? start : last;
            return last == null
                    ? new RedisHooks.ReplicationInfo.Follower(handshake.host(), handshake.port(), 0, Duration.ZERO)
                    : new RedisHooks.ReplicationInfo.Follower(
                            handshake.host(),
                            handshake.port(),
                            last.offset(),
                            Duration.ofNanos(System.nanoTime() - last.nanoTime()));
        }

        @Override
        public void close() {
            servers.remove(this);
        }
    }

    Entry add(FollowerHandshake handshake, RdbDownloadStream download, Node replica) {
        Entry entry = new Entry(handshake, download, replica);
        if (handshake.isServer()) {
            servers.add(entry);
        }
        return entry;
    }

    /** Returns null without a stream. */
    RedisHooks.@Nullable ReplicationInfo info(ReplicationStream stream) {
        ReplicationBacklog backlog = stream.backlog();
        String id = stream.id();
        return backlog == null || id.isEmpty()
                ? null
                : new RedisHooks.ReplicationInfo(
                        id,
                        backlog.end(),
                        servers.stream().map(Entry::describe).toList(),
                        this::requestAcknowledgements);
    }

    private void requestAcknowledgements() {
        servers.stream()
                .findAny()
                .ifPresent(entry -> StateAccess.proposeQuietly(entry.replica, ReplicationCommands.GETACK));
    }
}

package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.command.dump.RdbSyncCommand.CapturedDump;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers one {@code PSYNC} on a thread of its own: sends a dump if necessary, and then this replica's {@link ReplicationStream}. The link ends
 * when the stream gets a new ID or stalls, and the follower then connects again.
 */
final class FollowerLink implements RdbSyncCommand.Sender {
    /** After any other error code, a Redis replica would fall back to {@code SYNC} and wrongly consider itself up to date. */
    static final String REFUSAL_CODE = "NOMASTERLINK ";

    private static final Logger LOG = LoggerFactory.getLogger(FollowerLink.class);
    private static final Command PING = Command.of(ReplicationCommands.PING);
    private static final long PING_INTERVAL_MILLIS = 500;

    /** The pings keep a stream going, unless this replica has lost its group or replaced its state machine. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** After a short read, the link waits this long, so that it does not wake up for each write. */
    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final int BATCH_BYTES = 16 << 10;

    /** Each link has a thread, and a follower of shards has a link for each. */
    private static final int MAX_LINKS = 1_024;

    private static final Semaphore LINKS = new Semaphore(MAX_LINKS);

    private final String followedId;
    private final long followedOffset;
    private final ByteConnection connection;

    /** @param dump null if the follower continues */
    private record Start(
            ReplicationStream stream, String id, ReplicationBacklog.Reader reader, @Nullable CapturedDump dump) {}

    private FollowerLink(String followedId, long followedOffset, ByteConnection connection) {
        this.followedId = followedId;
        this.followedOffset = followedOffset;
        this.connection = connection;
    }

    /** The command names the first byte that the follower lacks, counting from 1. */
    static FollowerLink of(Command psync, ByteConnection connection) {
        return new FollowerLink(
                psync.string(0), psync.string(1).matches("\\d{1,18}") ? psync.integer(1) - 1 : -1, connection);
    }

    @Override
    public void send(Node replica, RdbDownloadStream download) throws IOException {
        if (!LINKS.tryAcquire()) {
            throw new CommandException("this node has " + MAX_LINKS + " followers already");
        }
        try {
            if (StateAccess.send(replica, PING) instanceof Result.Error error) {
                throw new CommandException(error.message());
            }
            download.enableKeepAlive();
            Start start = StateAccess.call(replica, this::tryToContinue).orElse(null);
            if (start == null) {
                start = sendDump(replica, download);
            }
            try (ReplicationBacklog.Reader reader = start.reader()) {
                if (start.dump() == null) {
                    LOG.info("the follower {} continues at offset {}", connection.remote(), reader.position());
                    download.write(line("+CONTINUE " + start.id()));
                }
                stream(start, replica, download);
            }
        } catch (IOException e) {
            LOG.info("the follower {} is disconnected: {}", connection.remote(), e.getMessage());
        } finally {
            LINKS.release();
        }
    }

    private static ByteBuffer line(String text) {
        return ByteBuffer.wrap((text + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private Optional<Start> tryToContinue(RdbSyncCommand state) {
        ReplicationStream stream = state.stream();
        ReplicationBacklog backlog = stream.backlog();
        return Optional.ofNullable(
                        backlog != null && stream.continues(followedId, followedOffset)
                                ? backlog.openReader(followedOffset)
                                : null)
                .map(reader -> new Start(stream, stream.id(), reader, null));
    }

    private static Optional<Start> capture(RdbSyncCommand state) {
        ReplicationBacklog backlog = state.stream().backlog();
        return Optional.ofNullable(backlog == null ? null : backlog.openReader(backlog.end()))
                .map(reader -> new Start(state.stream(), state.stream().id(), reader, state.capture()));
    }

    private Start sendDump(Node replica, RdbDownloadStream download) throws IOException {
        try {
            while (!RdbSyncCommand.RUNNING.tryAcquire(PING_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                download.keepAlive();
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
        try {
            Start start = StateAccess.call(replica, FollowerLink::capture)
                    .orElseThrow(() -> new CommandException("the stream has just ended"));
            LOG.info("the follower {} gets a dump", connection.remote());
            try {
                connection.write(
                        line("+FULLRESYNC " + start.id() + " " + start.reader().position()));
                RdbSyncCommand.send(Objects.requireNonNull(start.dump()), download);
            } catch (IOException | RuntimeException e) {
                start.reader().close();
                throw e;
            }
            return start;
        } finally {
            RdbSyncCommand.RUNNING.release();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a stream without pings stalls
    private static void stream(Start start, Node replica, RdbDownloadStream download) throws IOException {
        try (Client pings = replica.client()) {
            CompletableFuture<?> ping = CompletableFuture.completedFuture(true);
            long pingedAt = System.nanoTime();
            long advancedAt = pingedAt;
            while (!download.isClosed()) {
                ByteBuffer bytes = start.reader().next(PING_INTERVAL_MILLIS / 5);
                // The ID is compared after the read, so that no byte of a later ID is sent under this one.
                if (!start.stream().id().equals(start.id())) {
                    return;
                }
                download.write(bytes);
                long now = System.nanoTime();
                advancedAt = bytes.hasRemaining() ? now : advancedAt;
                if (now - advancedAt > STALL_NANOS) {
                    throw new IOException("this replica gets no entries");
                } else if (ping.isDone() && now - pingedAt > TimeUnit.MILLISECONDS.toNanos(PING_INTERVAL_MILLIS)) {
                    pingedAt = now;
                    ping = pings.send(PING).toCompletableFuture();
                }
                if (bytes.remaining() < BATCH_BYTES) {
                    LockSupport.parkNanos(BATCH_NANOS);
                }
            }
        } catch (HuckException stopped) {
            throw new IOException("this replica has stopped", stopped);
        }
    }
}

package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Node;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers one {@code PSYNC} or {@code SYNC} on a thread of its own: sends a dump if necessary, and then this replica's
 * {@link ReplicationStream}. The link ends when the stream gets a new ID or stalls, and the follower then connects again.
 */
final class FollowerLink implements RdbSyncCommand.Sender {
    /** After any other error code, a Redis replica would fall back to {@code SYNC} and wrongly consider itself up to date. */
    static final String REFUSAL_CODE = "NOMASTERLINK ";

    private static final Logger LOG = LoggerFactory.getLogger(FollowerLink.class);
    private static final long PING_INTERVAL_MILLIS = 500;
    private static final long START_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The pings keep a stream going, unless this replica has lost its group or replaced its state machine. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** After a short read, the link waits this long, so that it does not wake up for each write. */
    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final int BATCH_BYTES = 16 << 10;

    /** Each link has a thread, and a follower of shards has a link for each. */
    private static final int MAX_LINKS = 1_024;

    private static final Semaphore LINKS = new Semaphore(MAX_LINKS);

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final AtomicLong NEXT_WARNING = new AtomicLong(System.nanoTime());

    private final FollowerHandshake handshake;
    private final FollowerCapabilities capabilities;
    private final long followedOffset;
    private final boolean isPsync;
    private final String remote;

    /** The feature that keeps the follower from continuing; null for none. */
    private @Nullable RedisFeature lacked;

    /**
     * A reader of the stream, with the ID to which its position belongs.
     *
     * @param stream weak, so that a stalled follower does not keep the data of a state machine that the node has replaced
     */
    private record Start(
            WeakReference<ReplicationStream> stream,
            String id,
            ReplicationBacklog backlog,
            ReplicationBacklog.Reader reader) {
        static Optional<Start> at(RdbSyncCommand state, ReplicationBacklog backlog, long offset) {
            return Optional.ofNullable(backlog.openReader(offset))
                    .map(reader -> new Start(
                            new WeakReference<>(state.stream()), state.stream().id(), backlog, reader));
        }

        /** @param needsSameId false for a client that can't change its ID, and would need a new dump if it were disconnected */
        boolean isCurrent(boolean needsSameId) {
            ReplicationStream current = stream.get();
            return current != null
                    && current.backlog() == backlog
                    && (!needsSameId || current.id().equals(id));
        }
    }

    /** @param request names the first byte that the follower lacks, counting from 1, unless it is {@code SYNC} */
    FollowerLink(Command request, FollowerHandshake handshake, String remote) {
        this.handshake = handshake;
        this.remote = remote;
        isPsync = request.count() > 0;
        capabilities = new FollowerCapabilities(handshake, isPsync ? request.string(0) : "?");
        followedOffset = isPsync && request.string(1).matches("\\d{1,18}") ? request.integer(1) - 1 : -1;
    }

    @Override
    public void send(Node replica, RdbDownloadStream download) throws IOException {
        if (!isPsync && handshake.isServer()) {
            // Redis falls back to SYNC if the engine has answered its PSYNC, as while a shard moves. It would then have
            // no offset.
            throw new CommandException(REFUSAL_CODE + "connect again, and send PSYNC");
        } else if (!LINKS.tryAcquire()) {
            throw new CommandException("this node has " + MAX_LINKS + " followers already: follow another node");
        }
        try {
            download.enableKeepAlive();
            ConnectedFollowers followers = awaitStream(replica, download).followers();
            try (ConnectedFollowers.Entry entry = followers.add(handshake, download, replica)) {
                follow(replica, download, entry);
            }
        } catch (CommandException e) {
            warnOfRefusal(e);
            throw e;
        } catch (IOException e) {
            LOG.info("the follower {} is disconnected: {}", remote, e.getMessage());
        } finally {
            LINKS.release();
        }
    }

    /** A refused Redis asks again every second. */
    private void warnOfRefusal(CommandException refusal) {
        long now = System.nanoTime();
        long due = NEXT_WARNING.get();
        if (now - due >= 0 && NEXT_WARNING.compareAndSet(due, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn("the follower {} is refused: {}", remote, refusal.getMessage());
        }
    }

    private static RdbSyncCommand awaitStream(Node replica, RdbDownloadStream download) throws IOException {
        for (long since = System.nanoTime(); System.nanoTime() - since < STALL_NANOS; ) {
            RdbSyncCommand state = StateAccess.call(replica, same -> same);
            state.copy().requireFollowable();
            StateAccess.propose(replica, ReplicationCommands.PING);
            if (state.stream().backlog() != null) {
                return state;
            }
            download.keepAlive();
            LockSupport.parkNanos(START_POLL_NANOS);
        }
        throw new CommandException("CLUSTERDOWN the cluster has not started its replication stream; try again");
    }

    private void follow(Node replica, RdbDownloadStream download, ConnectedFollowers.Entry entry) throws IOException {
        Start continued = tryToContinue(replica);
        Start start = continued == null ? sendDump(replica, download) : continued;
        try (ReplicationBacklog.Reader reader = start.reader()) {
            if (continued != null) {
                LOG.info("the follower {} continues at offset {}", remote, reader.position());
                download.write(line("+CONTINUE " + capabilities.idOf(start.id())));
            }
            entry.onStreaming(continued == null ? 0 : reader.position());
            stream(start, replica, download);
        }
    }

    private static ByteBuffer line(String text) {
        return ByteBuffer.wrap((text + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns null if the follower needs a dump. */
    private @Nullable Start tryToContinue(Node replica) {
        Start start = StateAccess.call(replica, state -> {
                    ReplicationBacklog backlog = state.stream().backlog();
                    return backlog != null && state.stream().continues(capabilities.followedId(), followedOffset)
                            ? Start.at(state, backlog, followedOffset)
                            : Optional.<Start>empty();
                })
                .orElse(null);
        if (start != null && handshake.isServer() && !understandsBacklog(start)) {
            start.reader().close();
            return null;
        }
        return start;
    }

    private boolean understandsBacklog(Start start) {
        NewCommandScanner scanner = new NewCommandScanner(capabilities::has);
        try (ReplicationBacklog.Reader ahead = start.reader().duplicate()) {
            for (long end = start.backlog().end(); lacked == null && ahead.position() < end; ) {
                lacked = scanner.scan(ahead.next(0));
            }
            return lacked == null;
        } catch (IOException dropped) {
            return false;
        }
    }

    private Start sendDump(Node replica, RdbDownloadStream download) throws IOException {
        record Captured(Start start, CapturedDump dump) {}
        try (RunningDump permit = RunningDump.acquire(download)) {
            Captured captured = StateAccess.call(
                            replica,
                            state -> Optional.ofNullable(state.stream().backlog())
                                    .flatMap(backlog -> Start.at(state, backlog, backlog.end()))
                                    .map(start -> new Captured(start, state.capture(permit))))
                    .orElseThrow(() -> new CommandException("the replication stream has just ended; try again"));
            Start start = captured.start();
            try (CapturedDump dump = captured.dump()) {
                RdbFormat format = capabilities.chooseFormat(dump.oldestFormat(), lacked);
                LOG.info("the follower {} gets a dump", remote);
                if (isPsync) {
                    download.write(line("+FULLRESYNC " + capabilities.idOf(start.id()) + " "
                            + start.reader().position()));
                }
                dump.send(format, handshake, download);
                capabilities.onDumpSent();
            } catch (IOException | RuntimeException | Error e) {
                start.reader().close();
                throw e;
            }
            return start;
        }
    }

    private void stream(Start start, Node replica, RdbDownloadStream download) throws IOException {
        NewCommandScanner scanner = handshake.isServer() ? new NewCommandScanner(capabilities::has) : null;
        long pingedAt = System.nanoTime();
        long advancedAt = pingedAt;
        while (!download.isClosed()) {
            ByteBuffer bytes = start.reader().next(PING_INTERVAL_MILLIS / 5);
            // The ID is compared after the read, so that no byte of a later ID is sent under this one.
            if (!start.isCurrent(handshake.acceptsNewIds())) {
                return;
            }
            ByteBuffer unscanned = bytes.duplicate();
            RedisFeature unknown = scanner == null ? null : scanner.scan(unscanned);
            if (unknown != null) {
                download.write(bytes.limit(unscanned.position()));
                LOG.warn("the follower {} needs a new dump, because it may lack {}", remote, unknown.description);
                return;
            }
            download.write(bytes);
            if (download.acknowledgement() != null) {
                capabilities.onAcknowledged();
            }
            long now = System.nanoTime();
            // A long write may exceed the backlog, which keeps its bytes only for a connected follower.
            advancedAt = bytes.hasRemaining() || start.reader().pollAppended() ? now : advancedAt;
            if (now - advancedAt > STALL_NANOS) {
                throw new IOException("this replica gets no entries");
            } else if (now - pingedAt > TimeUnit.MILLISECONDS.toNanos(PING_INTERVAL_MILLIS)) {
                pingedAt = now;
                StateAccess.proposeQuietly(replica, ReplicationCommands.PING);
            }
            if (bytes.remaining() < BATCH_BYTES) {
                LockSupport.parkNanos(BATCH_NANOS);
            }
        }
    }
}

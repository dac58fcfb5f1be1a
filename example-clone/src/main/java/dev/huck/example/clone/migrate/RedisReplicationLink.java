package dev.huck.example.clone.migrate;

import com.moilioncircle.redis.replicator.AbstractReplicator;
import com.moilioncircle.redis.replicator.Configuration;
import com.moilioncircle.redis.replicator.RedisSocketReplicator;
import com.moilioncircle.redis.replicator.cmd.OffsetHandler;
import com.moilioncircle.redis.replicator.cmd.ReplyParser;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One replication connection to a Redis server. The replication library speaks the protocol but does not parse the
 * payload, because the library's parser would drop unknown commands, fail on infinite scores, and continue after a
 * listener's exception.
 */
final class RedisReplicationLink extends RedisSocketReplicator {
    /** The length of the marker that ends a dump whose size was not announced. */
    private static final int EOF_MARK_BYTES = 40;

    private static final String VALKEY_VERSION = "9.2.0";

    /** A Huck node sends something every second, also while it prepares a dump. */
    private static final int HUCK_TIMEOUT_MILLIS = 15_000;

    private static final Object[] PING = {ascii("PING")};

    /** Receives the replication stream, on the thread that called {@link #open}. */
    interface ReplicationListener {
        /** Called when the source continues the replication stream from the requested offset. */
        void onPartialResync();

        /**
         * Called when the source can't continue from the requested offset and sends a full dump instead.
         *
         * @param identity one of the {@link MigrationSource#identities}, as the server has reported it on this connection
         */
        void onFullResync(String identity);

        /** Reads the dump, which contains all writes up to the given replication offset. */
        void dump(InputStream in, String replicationId, long offset) throws IOException;

        /** Receives a replicated command, with the replication offset at its end. */
        void command(Command command, String replicationId, long offset) throws IOException;
    }

    private final @Nullable String group;
    private final ReplicationListener receiver;
    private final LongSupplier applied;
    private volatile boolean isStreaming;
    private volatile @Nullable Socket openSocket;
    private String identity = "";

    /**
     * Creates a link that connects when it is opened.
     *
     * @param group the group of a Huck cluster; null for Redis
     * @param from the position from which to resume; null to start with a full dump
     * @param applied supplies the replication offset up to which the cluster has applied everything
     */
    RedisReplicationLink(
            ServerEndpoint source,
            @Nullable String group,
            @Nullable RedisReplicationPosition from,
            ReplicationListener receiver,
            LongSupplier applied) {
        super(source.host(), source.port(), configuration(source, from));
        if (group != null) {
            configuration.setReadTimeout(HUCK_TIMEOUT_MILLIS);
        }
        this.group = group;
        this.receiver = receiver;
        this.applied = applied;
    }

    private static Configuration configuration(ServerEndpoint source, @Nullable RedisReplicationPosition from) {
        Configuration configuration = Configuration.defaultSetting()
                .setRetries(1)
                .setRetryTimeInterval(0)
                .setConnectionTimeout(RespConnection.CONNECT_MILLIS)
                .setAsyncCachedBytes(0)
                .setBufferSize(1 << 16)
                .setAuthUser(source.user())
                .setAuthPassword(source.password());
        if (source.tls() != null) {
            configuration
                    .setSsl(true)
                    .setSslSocketFactory(source.tls())
                    .setSslParameters(MigrationTlsFiles.hostnameVerification());
        }
        return from == null
                ? configuration
                : configuration.setReplId(from.replicationId()).setReplOffset(from.offset());
    }

    @Override
    protected void connect() throws IOException {
        super.connect();
        openSocket = socket;
        replyParser = new ReplyParser(inputStream) {
            @Override
            // The library calls this overload only to read replicated commands.
            public Object parse(OffsetHandler counter) throws IOException {
                long[] length = {0};
                if (!(super.parse((OffsetHandler) bytes -> length[0] = bytes) instanceof Object[] words)) {
                    throw new IOException("the source has sent data that is not a command");
                }
                Command command = Command.of(
                        new String((byte[]) words[0], StandardCharsets.UTF_8),
                        Arrays.copyOfRange(words, 1, words.length));
                receiver.command(command, configuration.getReplId(), configuration.getReplOffset() + length[0]);
                counter.handle(length[0]);
                return PING;
            }
        };
    }

    /**
     * Tells Valkey the newest version whose dumps Huck reads. Valkey otherwise writes an older format, and closes the
     * connection without a reason at a key that this format can't hold. Redis answers with an error, which is harmless.
     */
    @Override
    protected void establishConnection() throws IOException {
        super.establishConnection();
        send(ascii("REPLCONF"), ascii("version"), ascii(VALKEY_VERSION));
        reply();
        send(ascii("INFO"), ascii(group == null ? "server" : "raft"));
        identity = SourceRedis.fields(new String(this.<byte[]>reply(), StandardCharsets.UTF_8))
                .getOrDefault(group == null ? SourceRedis.RUN_ID : HuckSource.CLUSTER_ID, "");
        if (group != null && !group.equals(Groups.DEFAULT)) {
            send(ascii("RAFT"), ascii("GROUP"), ascii("USE"), ascii(group));
            String answer = new String(this.<byte[]>reply(), StandardCharsets.UTF_8);
            if (!answer.equals("OK")) {
                throw new IOException(answer);
            }
        }
    }

    /** Makes {@link #open} fail at once, whereas the library's {@code close} waits for the next command. Thread-safe. */
    void abort() {
        Socket current = openSocket;
        try {
            if (current != null) {
                current.close();
            }
        } catch (IOException e) {
            // The socket is unusable whether or not closing it succeeded.
        }
    }

    boolean hasStreamed() {
        return isStreaming;
    }

    @Override
    protected SyncMode trySync(String reply) throws IOException {
        String[] words = reply.split(" ", -1);
        switch (words[0]) {
            case "CONTINUE" -> receiver.onPartialResync();
            case "FULLRESYNC" -> {
                receiver.onFullResync(identity);
                configuration.setReplId(words[1]).setReplOffset(Long.parseLong(words[2]));
            }
            // A node of Huck has its own errors while a shard moves or has no leader.
            case "LOADING", "NOMASTERLINK", "UNKNOWN", "CLUSTERDOWN", "BUSY" -> throw new IOException(reply);
            default ->
                throw new MigrationException("the source does not accept a replica; its reply to PSYNC is: " + reply);
        }
        SyncMode mode = super.trySync(reply);
        isStreaming = true;
        return mode;
    }

    @Override
    protected void parseDump(AbstractReplicator replicator) throws IOException {
        byte[] error = reply((length, in) -> {
            receiver.dump(in, configuration.getReplId(), configuration.getReplOffset());
            in.skip(length < 0 ? EOF_MARK_BYTES : 0, false);
            return null;
        });
        if (error != null) {
            throw new IOException("the source sends no dump: " + new String(error, StandardCharsets.UTF_8));
        }
    }

    /**
     * Sends the cluster's applied offset to the source, so that {@code WAIT} and {@code INFO} on the source are
     * accurate. Thread-safe.
     */
    synchronized void acknowledge() {
        if (isStreaming) {
            super.sendQuietly(ascii("REPLCONF"), ascii("ACK"), ascii(Long.toString(applied.getAsLong())));
        }
    }

    /**
     * Replaces the acknowledgement that the library sends every second, which would report the offset read instead of
     * the offset applied.
     */
    @Override
    protected void sendQuietly(byte[] command, byte[]... arguments) {
        acknowledge();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}

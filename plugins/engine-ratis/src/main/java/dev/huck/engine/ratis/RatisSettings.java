package dev.huck.engine.ratis;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Options;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Translates a node's options into Ratis properties. */
final class RatisSettings {
    private static final long MEGABYTE = 1 << 20;
    /**
     * The maximum command size. It is limited because Ratis allocates an off-heap buffer for the largest possible
     * entry.
     */
    static final int MAX_COMMAND_BYTES = 16 << 20;
    /**
     * The space that an entry needs beyond its largest command, for headers and for other commands in the same entry.
     */
    private static final long ENTRY_OVERHEAD_BYTES = 4 * MEGABYTE;

    private static final int OUTSTANDING_APPENDS = 128;
    private static final int MAX_ENTRIES_PER_APPEND = 4;
    private static final long HEAP_PER_OUTSTANDING_APPEND = 16 * MEGABYTE;
    private static final int CACHED_SEGMENTS = 3;
    private static final int HEAP_PER_SEGMENT_BYTE = 64;
    private static final long MIN_SEGMENT_BYTES = 16 << 10;
    private static final long MAX_SEGMENT_BYTES = 32 * MEGABYTE;
    private static final long REPLICA_PREALLOCATED_BYTES = 256 << 10;
    /** G1 gives a larger array whole regions of a small heap. */
    static final int CHUNK_BYTES = 256 << 10;
    /** How many chunks of a snapshot may be unanswered. */
    static final int OUTSTANDING_CHUNKS = 8;

    private static final Duration TRANSFER_STALL_TIMEOUT = Duration.ofSeconds(15);

    private RatisSettings() {}

    static RaftProperties of(Options options, String listen, Path data) {
        RaftProperties properties = new RaftProperties();
        setFolder(properties, data);
        RaftConfigKeys.Rpc.setType(properties, new RatisRpcType());
        HostPort at = HostPort.parse(listen).orElseThrow();
        GrpcConfigKeys.Server.setHost(properties, at.host());
        GrpcConfigKeys.Server.setPort(properties, RatisMemberId.ratisPort(at.port()));
        configureTiming(options, properties);
        configureSizes(options, properties);
        // Only with this option does a follower's read make the leader send its commit index.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, of(options.requestTimeout()));
        // A proposal is retried until the request timeout, and the retry cache must recognise it for that long.
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties, of(options.requestTimeout().multipliedBy(6).plusSeconds(60)));
        // Otherwise Ratis follows each entry with a metadata entry that records the commit.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // Purge the log even if a member is down; that member gets a snapshot when it returns.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // Ratis asks for a snapshot after each entry, and receives an index only when a new snapshot exists.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 1);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, of(options.requestTimeout()));
        return properties;
    }

    static void setFolder(RaftProperties properties, Path data) {
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(data.resolve(RatisServer.LOG_FOLDER).toFile()));
    }

    /**
     * Changes the properties before a replica of a further group is added. Its log gets small segments.
     * The limits on transfers are the server's, so a state on disk lowers them for all groups.
     */
    static void configureReplica(Options options, RaftProperties properties, boolean isOnDisk) {
        if (isOnDisk) {
            configureStateOnDisk(options, properties);
        }
        limitSegments(
                properties,
                Math.min(
                        Runtime.getRuntime().maxMemory() / 512,
                        options.snapshotEveryBytes() / ReplicaMemoryLimit.MAX_REPLICAS));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(REPLICA_PREALLOCATED_BYTES));
    }

    /** Returns the size of the off-heap buffer that Ratis allocates for each group's log. */
    static long writeBufferBytes(Options options) {
        return options.maxCommandBytes() + ENTRY_OVERHEAD_BYTES + MEGABYTE;
    }

    /** Adds what a state on disk needs: buffers that fit into a small heap. */
    static void configureStateOnDisk(Options options, RaftProperties properties) {
        limitSegments(
                properties,
                Math.min(Runtime.getRuntime().maxMemory() / HEAP_PER_SEGMENT_BYTE, options.snapshotEveryBytes()));
        // A follower that catches up holds all unanswered appends in its heap, which is taken to be like the leader's.
        long appends = Runtime.getRuntime().maxMemory() / HEAP_PER_OUTSTANDING_APPEND;
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(
                properties, (int) Math.max(2, Math.min(OUTSTANDING_APPENDS, appends)));
        RaftServerConfigKeys.Log.Appender.setBufferElementLimit(properties, MAX_ENTRIES_PER_APPEND);
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(CHUNK_BYTES));
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(properties, OUTSTANDING_CHUNKS);
        // Ratis restarts an interrupted transfer from its beginning, and a receiver may need seconds for a sync.
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(properties, of(TRANSFER_STALL_TIMEOUT));
        if (RaftServerConfigKeys.stagingTimeout(properties).compareTo(of(TRANSFER_STALL_TIMEOUT)) < 0) {
            RaftServerConfigKeys.setStagingTimeout(properties, of(TRANSFER_STALL_TIMEOUT));
        }
    }

    /**
     * Returns properties with a short RPC timeout, for proposals: a leader that does not answer may have been replaced,
     * or may have missed the proposal.
     */
    static RaftProperties withShortRequestTimeout(RaftProperties properties, Options options) {
        RaftProperties impatient = new RaftProperties(properties);
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                impatient, of(options.electionTimeoutMax().multipliedBy(2)));
        return impatient;
    }

    private static void configureTiming(Options options, RaftProperties properties) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, of(options.electionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, of(options.electionTimeoutMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, of(options.electionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, of(options.electionTimeoutMax()));
        // By default Ratis closes itself for good after a pause of a minute, as when a virtual machine is moved.
        RaftServerConfigKeys.setCloseThreshold(properties, of(Duration.ofDays(365)));
        // With the default of 8, a busy leader sends heartbeats instead of entries.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, OUTSTANDING_APPENDS);
        // By default a leader waits for a millisecond between appends.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // By default the leader retries only every 5 s to reach a member that has been down for some seconds.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "10ms,10, 200ms,1000000000");
    }

    private static void configureSizes(Options options, RaftProperties properties) {
        SizeInBytes entry = SizeInBytes.valueOf(options.maxCommandBytes() + ENTRY_OVERHEAD_BYTES);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entry);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(writeBufferBytes(options)));
        RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf(2 * entry.getSize()));
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(2 * entry.getSize()));
        limitSegments(properties, Runtime.getRuntime().maxMemory() / HEAP_PER_SEGMENT_BYTE);
        // A frame of the relay holds a whole reply, which may be larger than any entry.
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(Integer.MAX_VALUE));
    }

    /** Ratis caches and purges whole segments, so their size decides how much heap and disk a log takes. */
    private static void limitSegments(RaftProperties properties, long bytes) {
        long segment = Math.max(MIN_SEGMENT_BYTES, Math.min(MAX_SEGMENT_BYTES, bytes));
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segment));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS);
    }

    private static TimeDuration of(Duration time) {
        return TimeDuration.valueOf(time.toMillis(), TimeUnit.MILLISECONDS);
    }
}

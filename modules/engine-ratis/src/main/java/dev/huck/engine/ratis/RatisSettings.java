package dev.huck.engine.ratis;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** A node's options in the words of Ratis. */
final class RatisSettings {
    private static final long MEGABYTE = 1 << 20;
    /** Ratis has a buffer for the longest entry that there may be, outside of the heap. */
    static final int LONGEST_COMMAND = 16 << 20;
    /** What a command may have around it in an entry, with others that share it. */
    private static final long AROUND = 4 * MEGABYTE;

    private static final int OUTSTANDING_APPENDS = 128;

    private RatisSettings() {}

    static RaftProperties of(Options options, String listen, Path data) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(data.resolve(RatisServer.LOG).toFile()));
        HostPort at = HostPort.parse(listen).orElseThrow();
        GrpcConfigKeys.Server.setHost(properties, at.host());
        GrpcConfigKeys.Server.setPort(properties, MemberName.ratisPort(at.port()));
        elections(options, properties);
        sizes(options, properties);
        // Without this, the leader answers reads though another may have taken over.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, of(options.requestTimeout()));
        // A proposal is sent again for as long as a request may take, and must be recognized.
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties, of(options.requestTimeout().multipliedBy(6).plusSeconds(60)));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, options.durability() == Durability.LOW);
        // Otherwise each entry is followed by another one that says it was committed.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // A member that is gone for long gets a snapshot; the log must not grow until it is back.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        // Ratis asks after each entry, and gets an answer once there is a new snapshot.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, 1);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, of(options.requestTimeout()));
        return properties;
    }

    /** For proposals: a leader that does not answer may have been replaced, or have missed one. */
    static RaftProperties impatient(RaftProperties properties, Options options) {
        RaftProperties impatient = new RaftProperties(properties);
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                impatient, of(options.electionTimeoutMax().multipliedBy(2)));
        return impatient;
    }

    private static void elections(Options options, RaftProperties properties) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, of(options.electionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, of(options.electionTimeoutMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, of(options.electionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, of(options.electionTimeoutMax()));
        // By default Ratis closes itself for good after a pause of a minute, as when a virtual machine is moved.
        RaftServerConfigKeys.setCloseThreshold(properties, of(Duration.ofDays(365)));
        // By default 8: then a leader with many commands sends heartbeats in place of entries.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, OUTSTANDING_APPENDS);
        // By default a leader waits for a millisecond between appends.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        // By default a member that has been away for some seconds is called every 5 s.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "10ms,10, 200ms,1000000000");
    }

    private static void sizes(Options options, RaftProperties properties) {
        SizeInBytes entry = SizeInBytes.valueOf(options.maxCommandBytes() + AROUND);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, entry);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entry.getSize() + MEGABYTE));
        RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf(2 * entry.getSize()));
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(2 * entry.getSize()));
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(entry.getSize() + MEGABYTE));
    }

    private static TimeDuration of(Duration time) {
        return TimeDuration.valueOf(time.toMillis(), TimeUnit.MILLISECONDS);
    }
}

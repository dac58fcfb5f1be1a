package dev.huck.raft.api;

import dev.huck.raft.api.admin.RestorePoint;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The values of {@link Options}, with their defaults. Each value is immutable, so a shallow copy shares nothing that changes. */
final class OptionValues implements Cloneable {

    Path directory = Path.of("data");
    String address = "127.0.0.1:7481";

    @Nullable
    String advertise;

    @Nullable
    String id;

    @Nullable
    String join;

    int expect;

    @Nullable
    String discover;

    boolean learner;

    @Nullable
    String zone;

    int leaderPriority = 1;
    boolean readmit;
    boolean joinsIfInvited;
    boolean refusesHiddenCommands = true;
    int protocolMax;
    boolean holdVersion;

    @Nullable
    String backend;

    @Nullable
    String tableStore;

    long tableStoreMemoryBytes = 256L << 20;

    String engine = "";
    String transport = "";
    Durability durability = Durability.HIGH;
    Consistency consistency = Consistency.HIGH;
    boolean followerReads;
    boolean compression;
    Redirect redirect = Redirect.FORWARD;
    boolean standalone;
    Duration leaderPatience = Duration.ofSeconds(3);

    @Nullable
    String password;

    @Nullable
    String peerSecret;

    @Nullable
    String peerSecretBefore;

    @Nullable
    Path tlsCert;

    @Nullable
    Path tlsKey;

    @Nullable
    Path tlsCa;

    @Nullable
    Path tlsKeystore;

    @Nullable
    String tlsKeystorePassword;

    @Nullable
    Path tlsTruststore;

    @Nullable
    String tlsTruststorePassword;

    @Nullable
    Supplier<SSLContext> tlsContext;

    boolean checkInvariants;
    boolean insecure;
    Duration heartbeat = Duration.ofMillis(100);
    Duration electionTimeoutMin = Duration.ofMillis(600);
    Duration electionTimeoutMax = Duration.ofMillis(1200);
    Duration requestTimeout = Duration.ofSeconds(10);
    Duration joinTimeout = Duration.ofSeconds(30);
    long snapshotEveryBytes = 64L << 20;
    boolean isSnapshotIntervalFixed;
    int snapshotsKept = 2;
    Duration compareInterval = Duration.ofMinutes(1);
    long logTailBytes = 16L << 20;
    Duration sessionExpiry = Duration.ofHours(1);
    int maxSessions = 10_000;
    int sessionReplyBytes = 256 << 10;
    long sessionTotalBytes = 64L << 20;
    long memoryBudgetBytes = 256L << 20;
    int maxCommandBytes = 64 << 20;
    int maxArguments = 1 << 20;
    int maxConnections = 10_000;
    long maxOutputBytes = 64L << 20;
    Duration idleTimeout = Duration.ZERO;
    Duration partialCommandTimeout = Duration.ofSeconds(60);

    @Nullable
    NodeListener listener;

    long snapshotBytesPerSecond;
    long diskWarningBytes;
    boolean snapshotsFromMembers;

    @Nullable
    Path restore;

    @Nullable
    RestorePoint restoreBefore;

    int restoreNodes;
    boolean restoreRelease;

    @Nullable
    Path backupDirectory;

    Duration backupInterval = Duration.ofHours(6);
    Duration backupRetention = Duration.ofDays(7);

    @Nullable
    String programName;

    @Nullable
    String programVersion;

    InstantSource clock = InstantSource.system();
    Map<String, Supplier<? extends Machine>> kinds = Map.of();
    Map<String, List<Function<String, LeaderTask>>> leaderTasks = Map.of();
    int shards;
    boolean relaxedShards;
    int clusterPort;
    int lastClusterPort;
    int clusterAnnouncePort;

    @Override
    protected OptionValues clone() {
        try {
            return (OptionValues) super.clone();
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }
}

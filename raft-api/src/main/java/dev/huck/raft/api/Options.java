package dev.huck.raft.api;

import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.internal.GroupNames;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The options of a node. Immutable; all defaults are safe.
 *
 * <p>Some options are cluster-wide, such as durability and timing. A joining node takes them from the cluster's
 * configuration; if its own values differ, the node logs the difference and ignores its own values.
 */
public final class Options {
    private final OptionValues values;

    private Options(OptionValues values) {
        this.values = values;
    }

    /**
     * Returns a builder that starts with the default options.
     *
     * @return a builder
     */
    public static Builder builder() {
        return new Builder(new OptionValues());
    }

    /**
     * Returns a builder that starts with these options.
     *
     * @return a builder
     */
    public Builder toBuilder() {
        return new Builder(values.clone());
    }

    /** @return the node's own data directory; default {@code data} */
    public Path directory() {
        return values.directory;
    }

    /** @return host:port to listen on; default {@code 127.0.0.1:7481}; port 0 chooses a free one */
    public String address() {
        return values.address;
    }

    /** @return host:port at which clients and peers reach this node; default: {@link #address} */
    public Optional<String> advertise() {
        return Optional.ofNullable(values.advertise);
    }

    /**
     * @return the node's id, 1 to 255 characters without white space. Default: the advertised address at the first
     *     start; it is stored and never changes
     */
    public Optional<String> id() {
        return Optional.ofNullable(values.id);
    }

    /**
     * The cluster to join: host:port of one or more members, separated by commas. The node tries all of them, and all
     * addresses of each host name, until a member accepts the node. Names that can't be resolved yet are looked up
     * again.
     *
     * <p>Ignored if the node already belongs to a cluster. But if the node is the only member of its cluster and the
     * address belongs to another cluster, the node stops: its directory was first opened without this option, and so
     * created its own cluster.
     *
     * @return the addresses; if empty, a node with a new directory creates its own cluster
     */
    public Optional<String> join() {
        return Optional.ofNullable(values.join);
    }

    /**
     * How many nodes with empty directories bootstrap a cluster together. They find each other through {@link #join},
     * which may list all of them or a host name with several addresses, or through {@link #discover}. No node creates a
     * cluster until that many nodes are present; if a cluster exists already, the nodes join it. All nodes need the
     * same number. Ignored if the node already belongs to a cluster.
     *
     * <p>At most one cluster is created, as long as fewer than twice this number of nodes with empty directories are
     * started for it.
     *
     * @return the number; default 0: a node with a new directory creates its own cluster, or joins one
     */
    public int expect() {
        return values.expect;
    }

    /**
     * The name under which nodes find each other on the network. Without {@link #expect}, a node with a new directory
     * only joins an existing cluster. Needs a {@link dev.huck.raft.api.spi.DiscoveryProvider}, such as
     * {@code discovery-mdns}.
     *
     * @return the name; empty by default
     */
    public Optional<String> discover() {
        return Optional.ofNullable(values.discover);
    }

    /**
     * The node's availability zone. The replicas of each of the cluster's {@link Groups} are put into different zones where that
     * is possible.
     *
     * @return up to 63 ASCII letters, digits, dots, dashes and underscores; empty by default
     */
    public Optional<String> zone() {
        return Optional.ofNullable(values.zone);
    }

    /**
     * How much this node is wanted as leader. In each group, the leadership passes to the voter with the highest priority, once
     * that voter has caught up and is steady. A node with priority 0 leads only while no other can.
     *
     * @return from 0 to 1,000; default 1
     */
    public int leaderPriority() {
        return values.leaderPriority;
    }

    /** @return whether to join as a learner, until promoted; default false */
    public boolean learner() {
        return values.learner;
    }

    /**
     * Whether a node that joins with an empty directory replaces the member that has the same id or address and has
     * lost its data. The old member is removed once it has been silent for the maximum election timeout, and this node
     * becomes a voter once it has caught up. Without this option the node is refused until an operator removes the old
     * member. The option has no effect if the directory is not empty.
     *
     * @return default false
     */
    public boolean readmit() {
        return values.readmit;
    }

    /**
     * Whether a node that has created its own cluster abandons that cluster when an operator adds the node to another
     * cluster ({@code RAFT SERVER ADD}). The node does so only if its own cluster has never had a write or another
     * member. The node then stops: {@link Node#awaitClose} throws {@link HuckException.Stopped} with the code
     * {@code INVITED}, and the node joins when it is opened again. {@code huck-server} sets this option and reopens the
     * node.
     *
     * @return default false
     */
    public boolean joinsIfInvited() {
        return values.joinsIfInvited;
    }

    /**
     * Whether the node refuses to start if a state machine without a {@link CommandTable} handles a built-in command,
     * such as {@code TIME}, which the node answers itself. If false, the node only logs a warning, and the command
     * never reaches the state machine. A table that declares a built-in command is always refused.
     *
     * @return default true
     */
    public boolean refusesHiddenCommands() {
        return values.refusesHiddenCommands;
    }

    /**
     * The newest version of the peer protocol that this node offers. Set it during a rolling upgrade that you may want
     * to roll back. It also holds the other versions, as {@link #holdVersion} does, but only a restart ends that.
     *
     * @return the version; default 0: the newest that this build supports
     */
    public int protocolMax() {
        return values.protocolMax;
    }

    /**
     * Whether the versions in use stay after an upgrade, until {@link Node#raiseVersion} is called. Until then, every node
     * may go back to the previous program. This covers the state machine's {@linkplain Machine#versions version} and
     * schema, and the peer protocol. The option may stay set, because it takes effect again at each start. A new cluster
     * begins with the newest versions.
     *
     * @return default false: the versions rise as soon as all nodes support newer ones
     */
    public boolean holdVersion() {
        return values.holdVersion;
    }

    /**
     * @return the log store's name; default: the one already in the directory, else {@code segment}, else the only durable
     *     one
     */
    public Optional<String> backend() {
        return Optional.ofNullable(values.backend);
    }

    /**
     * Where this node keeps the tables of a typed service, with its timers, idempotency keys and feed. The nodes of a cluster may
     * differ. A node that starts with another value than before moves its data.
     *
     * @return {@code heap}, or the name of a store on disk, such as {@code rocksdb}; default: where they are, and for a new node the heap
     */
    public Optional<String> tableStore() {
        return Optional.ofNullable(values.tableStore);
    }

    /** @return the memory outside the heap for the caches and buffers of the {@link #tableStore}, for all groups together; default 256 MiB */
    public long tableStoreMemoryBytes() {
        return values.tableStoreMemoryBytes;
    }

    /**
     * @return the engine's name; default empty: the one already in the directory, else {@code raft}, else the only one
     */
    public String engine() {
        return values.engine;
    }

    /** @return the transport's name; default empty: {@code redcon}, else the only one */
    public String transport() {
        return values.transport;
    }

    /**
     * @return when nodes acknowledge a write; default {@link Durability#HIGH}. Cluster-wide
     */
    public Durability durability() {
        return values.durability;
    }

    /** @return the default consistency level of reads; default {@link Consistency#HIGH} */
    public Consistency consistency() {
        return values.consistency;
    }

    /**
     * Whether followers and learners serve {@link Consistency#MEDIUM} and {@link Consistency#HIGH} reads themselves,
     * after asking the leader for a read index. Both levels are then served as {@code HIGH}.
     *
     * @return default false
     */
    public boolean followerReads() {
        return values.followerReads;
    }

    /**
     * Whether the leader compresses long commands, which saves disk space and network traffic and costs processor time.
     * Compression starts once all members can read compressed entries, which older builds can't.
     *
     * @return default false
     */
    public boolean compression() {
        return values.compression;
    }

    /**
     * Whether followers and learners forward commands to the leader and return its replies.
     *
     * @return whether {@link #redirect} is {@link Redirect#FORWARD}
     */
    public boolean forward() {
        return values.redirect == Redirect.FORWARD;
    }

    /**
     * How followers and learners handle commands that only the leader can answer.
     *
     * @return default {@link Redirect#FORWARD}
     */
    public Redirect redirect() {
        return values.redirect;
    }

    /**
     * Whether this node presents itself to clients as a single Redis master, also while it is a follower, and refuses
     * the commands of Redis Cluster and Sentinel. Requires {@link Redirect#FORWARD}.
     *
     * @return default false
     */
    public boolean standalone() {
        return values.standalone;
    }

    /**
     * How long commands wait for a leader before they are refused.
     *
     * @return the timeout; zero refuses the commands at once; default 3 s
     */
    public Duration leaderPatience() {
        return values.leaderPatience;
    }

    /**
     * The password of the user {@code default}. No command can disable this login.
     *
     * <p>If the password begins or ends with white space, clients may log in with or without that white space.
     *
     * @return the password; empty if clients need none, which is only allowed on loopback or if {@link #insecure} is
     *     set
     */
    public Optional<String> password() {
        return Optional.ofNullable(values.password);
    }

    /**
     * A shared secret with which nodes authenticate each other before they exchange messages. It is separate from the
     * clients' password, because anyone who knows the peer secret can change all data.
     *
     * @return the secret, which must be the same on all nodes; empty by default
     */
    public Optional<String> peerSecret() {
        return Optional.ofNullable(values.peerSecret);
    }

    /**
     * The previous peer secret, which is accepted in addition to {@link #peerSecret} while the nodes of a running
     * cluster are restarted one by one with a new secret. The value {@code none} accepts peers without a secret.
     *
     * @return the previous secret; empty by default, so that only the current secret is accepted
     */
    public Optional<String> peerSecretBefore() {
        return Optional.ofNullable(values.peerSecretBefore);
    }

    /**
     * The node's TLS certificate and its chain of issuers, in PEM. The file is read again when it changes.
     *
     * @return the file; empty by default
     */
    public Optional<Path> tlsCert() {
        return Optional.ofNullable(values.tlsCert);
    }

    /** @return the file with the certificate's private key, in PEM; set together with {@link #tlsCert} */
    public Optional<Path> tlsKey() {
        return Optional.ofNullable(values.tlsKey);
    }

    /**
     * The certificate authorities that issue the certificates of nodes and clients, in PEM.
     *
     * @return the file; empty to trust the JDK's default authorities
     */
    public Optional<Path> tlsCa() {
        return Optional.ofNullable(values.tlsCa);
    }

    /**
     * A keystore in PKCS #12 or JKS with exactly one private key and its certificate chain, instead of {@link #tlsCert}
     * and {@link #tlsKey}. The file is read again when it changes.
     *
     * @return the file; empty by default
     */
    public Optional<Path> tlsKeystore() {
        return Optional.ofNullable(values.tlsKeystore);
    }

    /** @return the password of {@link #tlsKeystore} and of its key; empty if they have none */
    public Optional<String> tlsKeystorePassword() {
        return Optional.ofNullable(values.tlsKeystorePassword);
    }

    /**
     * A truststore in PKCS #12 or JKS, instead of {@link #tlsCa}. If it contains one of the JDK's default authorities,
     * the node also needs {@link #peerSecret}. The file is read again when it changes.
     *
     * @return the file; empty by default
     */
    public Optional<Path> tlsTruststore() {
        return Optional.ofNullable(values.tlsTruststore);
    }

    /** @return the password of {@link #tlsTruststore}; empty if it needs none */
    public Optional<String> tlsTruststorePassword() {
        return Optional.ofNullable(values.tlsTruststorePassword);
    }

    /**
     * The application's own TLS context, instead of all TLS files. Its key manager has the node's certificate, and its
     * trust manager checks those of nodes and clients. A context does not reveal whom it trusts, so a node that listens
     * beyond loopback also needs {@link #peerSecret}.
     *
     * @return the current context; empty by default
     */
    public Optional<SSLContext> tlsContext() {
        return Optional.ofNullable(values.tlsContext)
                .map(current -> Objects.requireNonNull(current.get(), "the supplier of tlsContext returned null"));
    }

    /** @return whether {@link #tlsCert}, {@link #tlsKeystore} or {@link #tlsContext} is set */
    public boolean usesTls() {
        return values.tlsCert != null || values.tlsKeystore != null || values.tlsContext != null;
    }

    /**
     * Whether the node checks Raft's invariants at run time: election safety, leader append-only, leader completeness,
     * committed entries stay committed, one membership change at a time, and that terms and indexes never go backwards.
     * They are checked after every iteration of the event loop. If one is violated, the node stops with an error before
     * it sends anything from that iteration.
     *
     * @return default false
     */
    public boolean checkInvariants() {
        return values.checkInvariants;
    }

    /**
     * @return whether to allow listening on a non-loopback address, although there is no authentication; default false
     */
    public boolean insecure() {
        return values.insecure;
    }

    /**
     * Whether this node, as leader, delegates the sending of snapshots to learners, or to followers if there are no
     * learners. That spares the leader's disk and network; the leader sends a snapshot itself only if the other members
     * can't. Takes effect once all members support version 2 of the peer protocol.
     *
     * @return default false
     */
    public boolean snapshotsFromMembers() {
        return values.snapshotsFromMembers;
    }

    /**
     * @return the maximum rate at which this node sends snapshots, in bytes per second to all peers together; default
     *     0: unlimited
     */
    public long snapshotBytesPerSecond() {
        return values.snapshotBytesPerSecond;
    }

    /**
     * The size of the node's directory above which the node warns: in its log, with {@link NodeEvent.SpaceLow} and in
     * {@code INFO}. The node always warns when the file system is nearly full.
     *
     * @return bytes; default 0: no limit
     */
    public long diskWarningBytes() {
        return values.diskWarningBytes;
    }

    /** @return the listener for the node's events; default none */
    public Optional<NodeListener> listener() {
        return Optional.ofNullable(values.listener);
    }

    /**
     * @return the interval between a leader's heartbeats; default 100 ms. Cluster-wide
     */
    public Duration heartbeat() {
        return values.heartbeat;
    }

    /**
     * @return the minimum election timeout, at least three heartbeats; default 600 ms. Cluster-wide
     */
    public Duration electionTimeoutMin() {
        return values.electionTimeoutMin;
    }

    /**
     * @return the maximum election timeout; default 1,200 ms. Cluster-wide
     */
    public Duration electionTimeoutMax() {
        return values.electionTimeoutMax;
    }

    /** @return how long a request may take before it fails with {@code UNKNOWN} or {@code BUSY}; default 10 s */
    public Duration requestTimeout() {
        return values.requestTimeout;
    }

    /**
     * How long the node tries to join a cluster. After this timeout the node stops with a
     * {@link HuckException.StartFailed} whose cause is a {@link java.util.concurrent.TimeoutException}; starting the
     * node again may help. The timeout does not run while a leader sends the node its data.
     *
     * @return the time; default 30 s
     */
    public Duration joinTimeout() {
        return values.joinTimeout;
    }

    /** @return how many bytes of log entries are written between snapshots, at least; default 64 MiB */
    public long snapshotEveryBytes() {
        return values.snapshotEveryBytes;
    }

    /**
     * How many bytes of log entries are written between a snapshot and the next one. Unless
     * {@link Builder#snapshotEveryBytes} was called, the interval grows with the data, so that the cost of snapshots per
     * write does not.
     *
     * @param snapshotBytes the size of the newest snapshot; 0 if there is none
     * @return {@link #snapshotEveryBytes}, or by default half of the snapshot's size if that is more
     */
    public long snapshotIntervalBytes(long snapshotBytes) {
        return Math.max(values.snapshotEveryBytes, values.isSnapshotIntervalFixed ? 0 : snapshotBytes / 2);
    }

    /** @return how many snapshots to keep; default 2 */
    public int snapshotsKept() {
        return values.snapshotsKept;
    }

    /**
     * The least time between two regular comparisons of a group's replicas; see {@link Machine#comparableState}. The time grows
     * with the states, so that their checksums take at most half a percent of one processor.
     *
     * @return default 1 minute; zero if states are compared only on command
     */
    public Duration compareInterval() {
        return values.compareInterval;
    }

    /** @return how many bytes of log entries before a snapshot are kept for slow followers; default 16 MiB */
    public long logTailBytes() {
        return values.logTailBytes;
    }

    /**
     * How long an exactly-once session lasts without a command, in replicated time. This option is cluster-wide.
     *
     * @return default 1 hour; at most 10 years
     */
    public Duration sessionExpiry() {
        return values.sessionExpiry;
    }

    /**
     * The maximum number of exactly-once sessions; beyond this limit the session that has been idle the longest is
     * evicted. This option is cluster-wide.
     *
     * @return default 10,000
     */
    public int maxSessions() {
        return values.maxSessions;
    }

    /**
     * The maximum size of a session's unacknowledged replies, in bytes; beyond this limit further commands are refused.
     * A single longer reply is sent once and not kept for retries. This option is cluster-wide.
     *
     * @return default 256 KiB
     */
    public int sessionReplyBytes() {
        return values.sessionReplyBytes;
    }

    /**
     * The maximum size of all sessions together, in bytes; beyond this limit the sessions that have been idle the
     * longest are evicted. This option is cluster-wide.
     *
     * @return default 64 MiB
     */
    public long sessionTotalBytes() {
        return values.sessionTotalBytes;
    }

    /**
     * The memory limit for pending commands. The engine uses at most an eighth of the heap, even if this limit is
     * higher.
     *
     * @return the limit in bytes, beyond which new commands are refused with {@code BUSY}; default 256 MiB
     */
    public long memoryBudgetBytes() {
        return values.memoryBudgetBytes;
    }

    /** @return the maximum length of a command in bytes; default 64 MiB */
    public int maxCommandBytes() {
        return values.maxCommandBytes;
    }

    /** @return the maximum number of arguments of a command; default 1,048,576 */
    public int maxArguments() {
        return values.maxArguments;
    }

    /** @return the maximum number of client connections; default 10,000 */
    public int maxConnections() {
        return values.maxConnections;
    }

    /** @return how many bytes of replies may be waiting for a client before it is disconnected; default 64 MiB */
    public long maxOutputBytes() {
        return values.maxOutputBytes;
    }

    /** @return how long a client may be idle before it is disconnected; default zero: unlimited */
    public Duration idleTimeout() {
        return values.idleTimeout;
    }

    /** @return how long a client may take to send a complete command; default 60 s */
    public Duration partialCommandTimeout() {
        return values.partialCommandTimeout;
    }

    /**
     * A backup from which to start a new cluster with the backup's data, replicated time and client sessions: a
     * snapshot file of any node, or a {@link #backupDirectory}. The backup is used only if the directory is empty; if
     * the directory has data that was not restored from this path and point, the node does not start. The other nodes then join with empty
     * directories.
     *
     * <p>A cluster with {@link Groups} is restored from a {@link #backupDirectory}, or from the folder that
     * {@code RAFT GROUP BACKUP} has written; see {@link #restoreNodes}.
     *
     * <p>With {@link #expect}, all nodes get this option. The node that they elect stops with a
     * {@link HuckException.Stopped} whose code is {@code RESTORING}, and restores the backup when it is opened again.
     *
     * @return the file or folder; empty by default
     */
    public Optional<Path> restore() {
        return Optional.ofNullable(values.restore);
    }

    /** @return the point before which the {@link #restore} of a folder ends; by default, the end of the archived log */
    public Optional<RestorePoint> restoreBefore() {
        return Optional.ofNullable(values.restoreBefore);
    }

    /**
     * Whether a {@link #restore} releases the new cluster at once. Otherwise the cluster runs no {@link LeaderTask} and writes no
     * scheduled backup until an administrator sends {@code RAFT RELEASE}, so that a rehearsal does not act on other systems.
     *
     * @return false by default
     */
    public boolean restoreRelease() {
        return values.restoreRelease;
    }

    /**
     * The number of nodes over which a {@link #restore} spreads the groups. The groups wait until the cluster has that many
     * nodes. Each node then loads only its own groups, so it must be able to read the backups at the same path. With 1, all groups start on
     * this node, and regain their replicas as nodes join.
     *
     * @return by default {@link #expect}, or else 1; 0 without a restore
     */
    public int restoreNodes() {
        if (values.restore == null) {
            return 0;
        }
        return values.restoreNodes > 0 ? values.restoreNodes : Math.max(1, expect());
    }

    /**
     * The folder to which this node writes backups and archives the log. Nodes may share it. A folder that is full,
     * missing or slow does not affect the cluster, but fails the check {@link Health#BACKUPS}. For a URL such as
     * {@code s3://bucket/prefix}, here and in {@link #restore}, see {@link dev.huck.raft.api.spi.BackupStore#path}.
     *
     * @return the folder; empty by default, for no backups
     */
    public Optional<Path> backupDirectory() {
        return Optional.ofNullable(values.backupDirectory);
    }

    /** @return the time between full backups, at least a second; default 6 hours */
    public Duration backupInterval() {
        return values.backupInterval;
    }

    /** @return how far back the {@link #backupDirectory} must allow a restore; default 7 days */
    public Duration backupRetention() {
        return values.backupRetention;
    }

    /** @return the program's name, for the status page and the metric {@code huck_build_info}; none by default */
    public Optional<String> programName() {
        return Optional.ofNullable(values.programName);
    }

    /** @return the program's version, for the command {@code VERSION}; default: Huck's */
    public Optional<String> programVersion() {
        return Optional.ofNullable(values.programVersion);
    }

    /**
     * @return the wall clock. Replicated time follows the majority of the voters' clocks. If the program moves all of them ahead,
     *     the next command sees that. A clock may jump in either direction; replicated time never goes back. Default: the system
     *     clock, whose jumps are believed only after a minute
     */
    public InstantSource clock() {
        return values.clock;
    }

    /** @return the suppliers of the kinds of state machine that groups can have, by name; see {@link Builder#kind} */
    public Map<String, Supplier<? extends Machine>> kinds() {
        return values.kinds;
    }

    /** @return the leader tasks of each kind of state machine, by the kind's name; see {@link Builder#whileLeader} */
    public Map<String, List<Function<String, LeaderTask>>> leaderTasks() {
        return values.leaderTasks;
    }

    /** @return the number of shards of a new cluster; 0 for none */
    public int shards() {
        return values.shards;
    }

    /** @return see {@link Builder#relaxedShards}; default false */
    public boolean relaxedShards() {
        return values.relaxedShards;
    }

    /** @return the first port that speaks Redis Cluster; 0 for none */
    public int clusterPort() {
        return values.clusterPort;
    }

    /** @return how many consecutive ports speak Redis Cluster; see {@link Builder#clusterPorts} */
    public int clusterPortCount() {
        return values.clusterPort == 0 ? 0 : values.lastClusterPort - values.clusterPort + 1;
    }

    /** @return the port at which clients reach the first cluster port; 0 for none */
    public int clusterAnnouncePort() {
        return values.clusterAnnouncePort == 0 ? values.clusterPort : values.clusterAnnouncePort;
    }

    /** Builds {@link Options}. */
    public static final class Builder {
        private final OptionValues values;

        private Builder(OptionValues values) {
            this.values = values;
        }

        /**
         * Divides the keys of a cluster that has none yet among this many groups, for good. Other nodes learn the number
         * from the cluster. The state machine must support {@link Machine#sharding}.
         *
         * @param value up to 1,024; 0, the default, for a cluster that is created without shards
         * @return this
         */
        public Builder shards(int value) {
            values.shards = value;
            return this;
        }

        /**
         * Lets this node split a write such as {@code MSET} among shards, and run a client's commands for different shards at the
         * same time. That is faster, but other clients may see half of such a write, or a later command's effect first.
         *
         * @param value false by default
         * @return this
         */
        public Builder relaxedShards(boolean value) {
            values.relaxedShards = value;
            return this;
        }

        /**
         * Like {@link #clusterPorts}, for a cluster with one shard.
         *
         * @param value the port; 0, the default, for none
         * @return this
         */
        public Builder clusterPort(int value) {
            return clusterPorts(value, value);
        }

        /**
         * Opens a port for each shard on the node's host, at which the node appears to Redis Cluster clients as that shard's master or
         * replica.
         *
         * @param first the port of shard 0
         * @param last at least the port of the last shard
         * @return this
         */
        public Builder clusterPorts(int first, int last) {
            values.clusterPort = first;
            values.lastClusterPort = last;
            return this;
        }

        /**
         * Sets the port at which clients reach the first cluster port, if a container or NAT maps it. The other cluster ports follow it,
         * and the host is that of {@link #advertise}.
         *
         * @param value the port; 0, the default, for the cluster port itself
         * @return this
         */
        public Builder clusterAnnouncePort(int value) {
            values.clusterAnnouncePort = value;
            return this;
        }

        /**
         * Registers a kind of state machine for {@link Groups#create}. Register it on every node. The node's own state
         * machine is the kind {@link Groups#DEFAULT}.
         *
         * @param name up to 64 letters, digits, dashes and underscores
         * @param machine creates an empty state machine
         * @return this
         * @throws IllegalArgumentException if the name is invalid or already registered
         */
        public Builder kind(String name, Supplier<? extends Machine> machine) {
            if (!GroupNames.isValid(name) || name.equals(Groups.DEFAULT) || values.kinds.containsKey(name)) {
                throw new IllegalArgumentException("'" + name + "' can't be the name of a kind: use " + GroupNames.RULE
                        + ", and a name that no other kind has");
            }
            Map<String, Supplier<? extends Machine>> all = new TreeMap<>(values.kinds);
            all.put(name, Objects.requireNonNull(machine, "machine"));
            values.kinds = Collections.unmodifiableMap(all);
            return this;
        }

        /**
         * Adds a task that runs for each group of a kind, on the node that leads the group; see {@link LeaderTask}. Add
         * it on every node. The task follows the group when it is created, moves, or restarts.
         *
         * @param kind a {@linkplain #kind registered kind}, or {@link Groups#DEFAULT}, which includes the default group
         * @param tasks gets the name of a group, and returns its task; called for each run, on that run's thread
         * @return this
         */
        public Builder whileLeader(String kind, Function<String, LeaderTask> tasks) {
            List<Function<String, LeaderTask>> ofKind =
                    new ArrayList<>(values.leaderTasks.getOrDefault(kind, List.of()));
            ofKind.add(Objects.requireNonNull(tasks, "tasks"));
            Map<String, List<Function<String, LeaderTask>>> all = new TreeMap<>(values.leaderTasks);
            all.put(kind, List.copyOf(ofKind));
            values.leaderTasks = Collections.unmodifiableMap(all);
            return this;
        }

        /** Sets {@link Options#clock}. */
        public Builder clock(InstantSource value) {
            values.clock = value;
            return this;
        }

        /** Sets {@link Options#restore}. */
        public Builder restore(Path value) {
            values.restore = value;
            return this;
        }

        /** Sets {@link Options#restoreBefore}. */
        public Builder restoreBefore(RestorePoint value) {
            values.restoreBefore = value;
            return this;
        }

        /** Sets {@link Options#zone}. */
        public Builder zone(String value) {
            values.zone = value;
            return this;
        }

        /** Sets {@link Options#leaderPriority}. */
        public Builder leaderPriority(int value) {
            values.leaderPriority = value;
            return this;
        }

        /** Sets {@link Options#restoreNodes}; 0 for the default. */
        public Builder restoreNodes(int value) {
            values.restoreNodes = value;
            return this;
        }

        /** Sets {@link Options#restoreRelease}. */
        public Builder restoreRelease(boolean value) {
            values.restoreRelease = value;
            return this;
        }

        /** Sets {@link Options#backupDirectory}. */
        public Builder backupDirectory(Path value) {
            values.backupDirectory = value;
            return this;
        }

        /** Sets {@link Options#backupInterval}. */
        public Builder backupInterval(Duration value) {
            values.backupInterval = value;
            return this;
        }

        /** Sets {@link Options#backupRetention}. */
        public Builder backupRetention(Duration value) {
            values.backupRetention = value;
            return this;
        }

        /** Sets {@link Options#programName}. */
        public Builder programName(String value) {
            values.programName = value;
            return this;
        }

        /** Sets {@link Options#programVersion}. */
        public Builder programVersion(String value) {
            values.programVersion = value;
            return this;
        }

        /** Sets {@link Options#listener}. */
        public Builder listener(NodeListener value) {
            values.listener = value;
            return this;
        }

        /**
         * Sets {@link Options#snapshotBytesPerSecond}.
         *
         * @param value at least 0
         * @return this
         */
        public Builder snapshotBytesPerSecond(long value) {
            if (value < 0) {
                throw new IllegalArgumentException("snapshotBytesPerSecond must not be negative: " + value);
            }
            values.snapshotBytesPerSecond = value;
            return this;
        }

        /**
         * Sets {@link Options#diskWarningBytes}.
         *
         * @param value at least 0
         * @return this
         */
        public Builder diskWarningBytes(long value) {
            if (value < 0) {
                throw new IllegalArgumentException("diskWarningBytes must not be negative: " + value);
            }
            values.diskWarningBytes = value;
            return this;
        }

        /** Sets {@link Options#snapshotsFromMembers}. */
        public Builder snapshotsFromMembers(boolean value) {
            values.snapshotsFromMembers = value;
            return this;
        }

        /** Sets {@link Options#directory}. */
        public Builder directory(Path value) {
            values.directory = value;
            return this;
        }

        /** Sets {@link Options#address}. */
        public Builder address(String value) {
            values.address = value;
            return this;
        }

        /** Sets {@link Options#advertise}. */
        public Builder advertise(String value) {
            values.advertise = value;
            return this;
        }

        /** Sets {@link Options#id}. */
        public Builder id(String value) {
            values.id = value;
            return this;
        }

        /** Sets {@link Options#join}. */
        public Builder join(String value) {
            values.join = value;
            return this;
        }

        /** Sets {@link Options#expect}. */
        public Builder expect(int value) {
            values.expect = value;
            return this;
        }

        /** Sets {@link Options#discover}. */
        public Builder discover(String value) {
            values.discover = value;
            return this;
        }

        /** Sets {@link Options#backend}. */
        public Builder backend(String value) {
            values.backend = value;
            return this;
        }

        /** Sets {@link Options#tableStore}. */
        public Builder tableStore(String value) {
            values.tableStore = value;
            return this;
        }

        /** Sets {@link Options#tableStoreMemoryBytes}. */
        public Builder tableStoreMemoryBytes(long value) {
            values.tableStoreMemoryBytes = value;
            return this;
        }

        /** Sets {@link Options#engine}. */
        public Builder engine(String value) {
            values.engine = value;
            return this;
        }

        /** Sets {@link Options#transport}. */
        public Builder transport(String value) {
            values.transport = value;
            return this;
        }

        /** Sets {@link Options#durability}. */
        public Builder durability(Durability value) {
            values.durability = value;
            return this;
        }

        /** Sets {@link Options#consistency}. */
        public Builder consistency(Consistency value) {
            values.consistency = value;
            return this;
        }

        /** Sets {@link Options#compression}. */
        public Builder compression(boolean value) {
            values.compression = value;
            return this;
        }

        /** Sets {@link Options#followerReads}. */
        public Builder followerReads(boolean value) {
            values.followerReads = value;
            return this;
        }

        /** Sets {@link Options#redirect} to {@link Redirect#FORWARD}, or to {@link Redirect#TRY}. */
        public Builder forward(boolean value) {
            return redirect(value ? Redirect.FORWARD : Redirect.TRY);
        }

        /** Sets {@link Options#redirect}. */
        public Builder redirect(Redirect value) {
            values.redirect = value;
            return this;
        }

        /** Sets {@link Options#standalone}. */
        public Builder standalone(boolean value) {
            values.standalone = value;
            return this;
        }

        /** Sets {@link Options#leaderPatience}. */
        public Builder leaderPatience(Duration value) {
            values.leaderPatience = value;
            return this;
        }

        /** Sets {@link Options#password}. */
        public Builder password(String value) {
            values.password = value;
            return this;
        }

        /** Sets {@link Options#peerSecret}. */
        public Builder peerSecret(String value) {
            values.peerSecret = value;
            return this;
        }

        /** Sets {@link Options#peerSecretBefore}. */
        public Builder peerSecretBefore(String value) {
            values.peerSecretBefore = value;
            return this;
        }

        /** Sets {@link Options#tlsCert}. */
        public Builder tlsCert(Path value) {
            values.tlsCert = value;
            return this;
        }

        /** Sets {@link Options#tlsKey}. */
        public Builder tlsKey(Path value) {
            values.tlsKey = value;
            return this;
        }

        /** Sets {@link Options#tlsCa}. */
        public Builder tlsCa(Path value) {
            values.tlsCa = value;
            return this;
        }

        /** Sets {@link Options#tlsKeystore}. */
        public Builder tlsKeystore(Path value) {
            values.tlsKeystore = value;
            return this;
        }

        /** Sets {@link Options#tlsKeystorePassword}. */
        public Builder tlsKeystorePassword(String value) {
            values.tlsKeystorePassword = value;
            return this;
        }

        /** Sets {@link Options#tlsTruststore}. */
        public Builder tlsTruststore(Path value) {
            values.tlsTruststore = value;
            return this;
        }

        /** Sets {@link Options#tlsTruststorePassword}. */
        public Builder tlsTruststorePassword(String value) {
            values.tlsTruststorePassword = value;
            return this;
        }

        /** Sets {@link Options#tlsContext}. */
        public Builder tlsContext(SSLContext value) {
            Objects.requireNonNull(value, "tlsContext");
            return tlsContext(() -> value);
        }

        /**
         * Sets a {@link Options#tlsContext} that can be replaced, to renew certificates. The supplier is called often
         * and from any thread, and should return the same object until there is a new context.
         */
        public Builder tlsContext(Supplier<SSLContext> current) {
            values.tlsContext = Objects.requireNonNull(current, "tlsContext");
            return this;
        }

        /** Sets {@link Options#checkInvariants}. */
        public Builder checkInvariants(boolean value) {
            values.checkInvariants = value;
            return this;
        }

        /** Sets {@link Options#insecure}. */
        public Builder insecure(boolean value) {
            values.insecure = value;
            return this;
        }

        /** Sets {@link Options#heartbeat}. */
        public Builder heartbeat(Duration value) {
            values.heartbeat = value;
            return this;
        }

        /** Sets {@link Options#electionTimeoutMin}. */
        public Builder electionTimeoutMin(Duration value) {
            values.electionTimeoutMin = value;
            return this;
        }

        /** Sets {@link Options#electionTimeoutMax}. */
        public Builder electionTimeoutMax(Duration value) {
            values.electionTimeoutMax = value;
            return this;
        }

        /** Sets {@link Options#requestTimeout}. */
        public Builder requestTimeout(Duration value) {
            values.requestTimeout = value;
            return this;
        }

        /**
         * Sets {@link Options#learner}.
         *
         * @param value whether to join as a learner
         * @return this
         */
        public Builder learner(boolean value) {
            values.learner = value;
            return this;
        }

        /**
         * Sets {@link Options#readmit}.
         *
         * @param value whether to replace the member whose data is lost
         * @return this
         */
        public Builder readmit(boolean value) {
            values.readmit = value;
            return this;
        }

        /** Sets {@link Options#joinsIfInvited}. */
        public Builder joinsIfInvited(boolean value) {
            values.joinsIfInvited = value;
            return this;
        }

        /** Sets {@link Options#refusesHiddenCommands}. */
        public Builder refusesHiddenCommands(boolean value) {
            values.refusesHiddenCommands = value;
            return this;
        }

        /**
         * Sets {@link Options#protocolMax}.
         *
         * @param value the version; 0 for the newest
         * @return this
         */
        public Builder protocolMax(int value) {
            values.protocolMax = value;
            return this;
        }

        /** Sets {@link Options#holdVersion}. */
        public Builder holdVersion(boolean value) {
            values.holdVersion = value;
            return this;
        }

        /** Sets {@link Options#joinTimeout}. */
        public Builder joinTimeout(Duration value) {
            values.joinTimeout = value;
            return this;
        }

        /** Sets {@link Options#snapshotEveryBytes}, as an interval that does not grow with the data. */
        public Builder snapshotEveryBytes(long value) {
            values.snapshotEveryBytes = value;
            values.isSnapshotIntervalFixed = true;
            return this;
        }

        /** Sets {@link Options#snapshotsKept}. */
        public Builder snapshotsKept(int value) {
            values.snapshotsKept = value;
            return this;
        }

        /** Sets {@link Options#compareInterval}. */
        public Builder compareInterval(Duration value) {
            values.compareInterval = value;
            return this;
        }

        /** Sets {@link Options#logTailBytes}. */
        public Builder logTailBytes(long value) {
            values.logTailBytes = value;
            return this;
        }

        /** Sets {@link Options#sessionExpiry}. */
        public Builder sessionExpiry(Duration value) {
            values.sessionExpiry = value;
            return this;
        }

        /** Sets {@link Options#maxSessions}. */
        public Builder maxSessions(int value) {
            values.maxSessions = value;
            return this;
        }

        /** Sets {@link Options#sessionReplyBytes}. */
        public Builder sessionReplyBytes(int value) {
            values.sessionReplyBytes = value;
            return this;
        }

        /** Sets {@link Options#sessionTotalBytes}. */
        public Builder sessionTotalBytes(long value) {
            values.sessionTotalBytes = value;
            return this;
        }

        /** Sets {@link Options#memoryBudgetBytes}. */
        public Builder memoryBudgetBytes(long value) {
            values.memoryBudgetBytes = value;
            return this;
        }

        /** Sets {@link Options#maxCommandBytes}. */
        public Builder maxCommandBytes(int value) {
            values.maxCommandBytes = value;
            return this;
        }

        /** Sets {@link Options#maxArguments}. */
        public Builder maxArguments(int value) {
            values.maxArguments = value;
            return this;
        }

        /** Sets {@link Options#maxConnections}. */
        public Builder maxConnections(int value) {
            values.maxConnections = value;
            return this;
        }

        /** Sets {@link Options#maxOutputBytes}. */
        public Builder maxOutputBytes(long value) {
            values.maxOutputBytes = value;
            return this;
        }

        /** Sets {@link Options#idleTimeout}. */
        public Builder idleTimeout(Duration value) {
            values.idleTimeout = value;
            return this;
        }

        /** Sets {@link Options#partialCommandTimeout}. */
        public Builder partialCommandTimeout(Duration value) {
            values.partialCommandTimeout = value;
            return this;
        }

        /**
         * Validates the options.
         *
         * @return the options
         * @throws HuckException.StartFailed if a value is invalid or options contradict each other
         */
        public Options build() {
            new OptionRules(values).check();
            return new Options(values.clone());
        }
    }
}

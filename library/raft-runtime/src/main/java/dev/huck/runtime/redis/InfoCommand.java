package dev.huck.runtime.redis;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.engine.ClusterAdmin;
import dev.huck.runtime.engine.EngineStatus;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.health.VersionCommands;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.memorylog.MemoryLogStoreProvider;
import dev.huck.runtime.metrics.CallTally;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.process.HuckVersion;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.redis.RedisTopology.TopologyView;
import dev.huck.runtime.snapshot.file.ProgressTracker.Progress;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Builds the reply to {@code INFO}: the fields that clients and dashboards expect from Redis, RedisRaft's fields, and
 * the state machine's own fields.
 */
public final class InfoCommand {
    private static final Logger LOG = EngineLogger.of(InfoCommand.class);

    private static final Set<String> EVERYTHING = Set.of("all", "everything");
    /** These sections are long, so they are shown only on request, as in Redis. */
    private static final Set<String> ON_REQUEST = Set.of("Commandstats", "Latencystats");

    /** A replica of another group does not know its node's values of these fields, so it omits them. */
    private static final Set<String> NODE_FIELDS = Set.of(
            "run_id",
            "uptime_in_seconds",
            "uptime_in_days",
            "maxclients",
            "rejected_connections",
            "total_net_input_bytes",
            "total_net_output_bytes",
            "instantaneous_input_kbps",
            "instantaneous_output_kbps",
            "raft_disk_space");

    private final ProcessResources host;
    private final NodeEnvironment env;
    private final Options options;
    private final ClusterAdmin cluster;
    private final RedisTopology topology;
    private final ClientCounters counters;
    private final SnapshotCommands snapshots;
    private final SnapshotStore snapshotStore;
    private final Supplier<String> maxClients;
    private final long started;

    public InfoCommand(
            ProcessResources host,
            ClusterAdmin cluster,
            RedisTopology topology,
            ClientCounters counters,
            SnapshotCommands snapshots,
            SnapshotStore snapshotStore,
            Supplier<String> maxClients) {
        this.host = host;
        this.env = host.environment();
        this.options = host.options();
        this.cluster = cluster;
        this.topology = topology;
        this.counters = counters;
        this.snapshots = snapshots;
        this.snapshotStore = snapshotStore;
        this.maxClients = maxClients;
        this.started = env.nanoTime();
    }

    /** Answers on the state machine thread, or on the connection's thread while a snapshot is being loaded. */
    public void answer(GroupChannel client, Command command) {
        Progress loading = snapshotStore.loading();
        NodeStatus starting = client.runner().startup().status();
        if ((loading == null && starting == null) || client.isBusy()) {
            client.answerOnMachineThread(
                    reply -> reply.verbatim(text(command, wantsCommands -> sections(client, wantsCommands))), command);
        } else {
            client.answer(
                    reply -> reply.verbatim(text(command, ignored -> sectionsWhileLoading(client, loading, starting))),
                    command);
        }
    }

    /** Formats the requested sections. The argument of {@code source} is whether command statistics are requested. */
    private String text(Command command, Function<Boolean, Map<String, Map<String, String>>> source) {
        Set<String> wanted = new HashSet<>();
        for (int i = 0; i < command.count(); i++) {
            wanted.add(command.string(i).toLowerCase(Locale.ROOT));
        }
        boolean all = wanted.stream().anyMatch(EVERYTHING::contains);
        boolean isDefault = wanted.isEmpty() || wanted.contains("default");
        StringBuilder text = new StringBuilder();
        boolean wantsCommands = all || wanted.contains("commandstats") || wanted.contains("latencystats");
        Map<String, Map<String, String>> sections = source.apply(wantsCommands);
        if (env.replica() != null) {
            sections.values().forEach(lines -> lines.keySet().removeAll(NODE_FIELDS));
        }
        sections.forEach((title, lines) -> {
            if (all || (isDefault && !ON_REQUEST.contains(title)) || wanted.contains(title.toLowerCase(Locale.ROOT))) {
                text.append(text.isEmpty() ? "# " : "\r\n# ").append(title).append("\r\n");
                lines.forEach((name, value) ->
                        text.append(name).append(':').append(value).append("\r\n"));
            }
        });
        return text.toString();
    }

    /**
     * Returns the sections that need nothing from the state machine thread.
     *
     * @param loading null if a starting node has loaded its snapshot, and reads its log
     * @param starting the status of a starting node, whose cluster can't be asked yet; otherwise null
     */
    private Map<String, Map<String, String>> sectionsWhileLoading(
            GroupChannel client, @Nullable Progress loading, @Nullable NodeStatus starting) {
        NodeStatus status = starting == null ? cluster.status() : starting;
        Map<String, Map<String, String>> sections = new LinkedHashMap<>();
        sections.put("Server", lines(line -> server(status, client, line)));
        sections.put("Memory", lines(this::memory));
        sections.put("Persistence", lines(line -> {
            line.accept("loading", 1);
            if (loading == null) {
                return;
            }
            long elapsedNanos = env.nanoTime() - loading.startedAt();
            line.accept("loading_start_time", (env.wallNanos() - elapsedNanos) / 1_000_000_000L);
            line.accept("loading_total_bytes", loading.total());
            line.accept("loading_loaded_bytes", loading.done());
            line.accept("loading_loaded_perc", percent(loading));
            line.accept("loading_eta_seconds", loading.remainingSeconds());
        }));
        sections.put(
                "Replication",
                starting == null ? lines(line -> replication(client, line)) : lines(this::replicationAtStartup));
        sections.put("CPU", lines(InfoStatistics::cpu));
        sections.put("Cluster", lines(line -> clusterMode(client, line)));
        if (starting == null) {
            sections.put("Raft", lines(line -> raft(client, status, line)));
        }
        return sections;
    }

    private void replicationAtStartup(BiConsumer<String, Object> line) {
        line.accept("role", options.standalone() ? "master" : "slave");
        if (!options.standalone()) {
            line.accept("master_host", "");
            line.accept("master_port", 0);
            line.accept("master_link_status", "down");
        }
        line.accept("connected_slaves", 0);
    }

    private static String percent(Progress progress) {
        return String.format(Locale.ROOT, "%.2f", progress.percent());
    }

    private void clusterMode(GroupChannel client, BiConsumer<String, Object> line) {
        line.accept("cluster_enabled", options.standalone() && !client.isOnClusterPort() ? 0 : 1);
    }

    /** Called only on the state machine thread. */
    private Map<String, Map<String, String>> sections(GroupChannel client, boolean wantsCommands) {
        NodeStatus status = cluster.status();
        Map<String, Map<String, String>> sections = new LinkedHashMap<>();
        sections.put("Server", lines(line -> server(status, client, line)));
        sections.put("Clients", lines(line -> clients(client, line)));
        sections.put("Memory", lines(this::memory));
        // Report loading while the state machine is rebuilt, so that clients that wait for Redis to load its data wait
        // for the rebuild.
        sections.put("Persistence", lines(line -> {
            line.accept("loading", client.runner().outOfServiceError() == null ? 0 : 1);
            InfoStatistics.persistence(client, snapshots.isSavingInBackground(), snapshots.lastSaveSeconds(), line);
            line.accept("aof_enabled", MemoryLogStoreProvider.keepsLogOnDisk(options) ? 1 : 0);
        }));
        sections.put("Stats", lines(line -> {
            InfoStatistics.stats(client, env.nanoTime(), line);
            client.runner().keyTracker().reportStats(line);
        }));
        sections.put("Replication", lines(line -> replication(client, line)));
        sections.put("CPU", lines(InfoStatistics::cpu));
        Map<String, CallTally> tallies = wantsCommands ? counters.calls.tallies() : Map.of();
        sections.put("Commandstats", lines(line -> InfoStatistics.commands(tallies, line)));
        sections.put("Errorstats", lines(this::errors));
        sections.put("Latencystats", lines(line -> InfoStatistics.latencies(tallies, line)));
        sections.put("Cluster", lines(line -> clusterMode(client, line)));
        sections.put("Raft", lines(line -> {
            raft(client, status, line);
            client.runner().reportSessionStats(line);
        }));
        Map<String, String> groups = lines(line -> groups(client, line));
        if (!groups.isEmpty()) {
            sections.put("Groups", groups);
        }
        sections.put("Keyspace", new LinkedHashMap<>());
        try {
            client.context()
                    .machine()
                    .info()
                    .forEach((title, lines) -> sections.computeIfAbsent(title, none -> new LinkedHashMap<>())
                            .putAll(lines));
        } catch (Throwable e) {
            LOG.error("the machine's part of INFO failed", e);
        }
        return sections;
    }

    private void groups(GroupChannel client, BiConsumer<String, Object> line) {
        ReplicaIdentity replica = env.replica();
        if (replica == null) {
            client.context().group().info().forEach(line);
        } else {
            line.accept("group_name", replica.group());
            line.accept("group_kind", replica.kind());
            line.accept("group_folder", ReplicaIdentity.PARENT_FOLDER + "/" + replica.folder());
        }
    }

    private static Map<String, String> lines(java.util.function.Consumer<BiConsumer<String, Object>> section) {
        Map<String, String> lines = new LinkedHashMap<>();
        section.accept((name, value) -> lines.put(name, value.toString()));
        return lines;
    }

    private void server(NodeStatus status, GroupChannel client, BiConsumer<String, Object> line) {
        long uptime = (env.nanoTime() - started) / 1_000_000_000L;
        line.accept("redis_version", client.redisVersion());
        line.accept("redis_mode", isCluster(client) ? "cluster" : "standalone");
        line.accept(
                "os",
                System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                        + System.getProperty("os.arch"));
        line.accept("arch_bits", System.getProperty("os.arch", "").contains("64") ? 64 : 32);
        line.accept("huck_version", HuckVersion.get());
        line.accept("java_version", Runtime.version());
        line.accept("process_id", ProcessHandle.current().pid());
        line.accept("run_id", String.format(Locale.ROOT, "%016x%024x", status.storeId(), started));
        line.accept(
                "tcp_port",
                client.isOnClusterPort()
                        ? options.clusterPort() + client.clusterPortIndex()
                        : port(ownAddress(status)));
        line.accept("server_time_usec", env.wallNanos() / 1_000);
        line.accept("uptime_in_seconds", uptime);
        line.accept("uptime_in_days", Duration.ofSeconds(uptime).toDays());
    }

    private boolean isCluster(GroupChannel client) {
        return options.redirect() == Redirect.MOVED || client.clusterNode() != null;
    }

    private String ownAddress(NodeStatus status) {
        for (MemberInfo member : status.members()) {
            if (member.storeId() == status.storeId()) {
                return member.address();
            }
        }
        return options.advertise().orElse(options.address());
    }

    private static String port(String address) {
        return HostPort.parse(address).map(at -> Integer.toString(at.port())).orElse("");
    }

    private static String host(String address) {
        return HostPort.parse(address).map(HostPort::host).orElse("");
    }

    private void clients(GroupChannel client, BiConsumer<String, Object> line) {
        line.accept("connected_clients", counters.connected.get());
        line.accept("maxclients", maxClients.get());
        line.accept("blocked_clients", client.context().connections().blockedCount());
        line.accept("tracking_clients", client.runner().keyTracker().clientCount());
        InfoStatistics.clients(client, line);
    }

    private void memory(BiConsumer<String, Object> line) {
        Runtime runtime = Runtime.getRuntime();
        long used = runtime.totalMemory() - runtime.freeMemory();
        line.accept("used_memory", used);
        line.accept("used_memory_human", human(used));
        InfoStatistics.memory(used, line);
        line.accept("total_heap", runtime.totalMemory());
        line.accept("maxmemory", runtime.maxMemory());
        line.accept("maxmemory_human", human(runtime.maxMemory()));
        line.accept("maxmemory_policy", "noeviction");
        line.accept("commands_under_way_bytes", host.budget().held());
        line.accept("commands_under_way_limit", host.budget().limit());
    }

    private static String human(long bytes) {
        return String.format(Locale.ROOT, "%.2fM", bytes / 1048576.0);
    }

    private void errors(BiConsumer<String, Object> line) {
        counters.errors.byCode().forEach((code, count) -> line.accept("errorstat_" + code, "count=" + count));
    }

    private void replication(GroupChannel client, BiConsumer<String, Object> line) {
        TopologyView view = topology.viewFor(client);
        ReplicationRole role = ReplicationRole.of(client, view, options.standalone());
        ReplicationOffsets offsets = ReplicationOffsets.of(client, role, view.status.commitIndex());
        boolean isMaster = role.isMaster();
        line.accept("role", isMaster ? "master" : "slave");
        if (!isMaster) {
            line.accept("master_host", role.masterHost());
            line.accept("master_port", role.masterPort());
            line.accept("master_link_status", role.isLinkUp() ? "up" : "down");
            line.accept("slave_repl_offset", offsets.id() == null ? view.status.appliedIndex() : offsets.offset());
            line.accept("slave_read_only", options.forward() && client.clusterNode() == null ? 0 : 1);
        }
        snapshotTransfer(isMaster, line);
        line.accept(
                "connected_slaves",
                offsets.replicas().stream()
                        .filter(ReplicationOffsets.Replica::isOnline)
                        .count());
        int number = 0;
        for (ReplicationOffsets.Replica each : offsets.replicas()) {
            line.accept(
                    "slave" + number++,
                    "ip=" + each.host() + ",port=" + each.port() + ",state=" + each.state() + ",offset=" + each.offset()
                            + ",lag=" + each.lagSeconds());
        }
        String id = offsets.id();
        if (id != null) {
            line.accept("master_replid", id);
        }
        line.accept("master_repl_offset", offsets.offset());
    }

    /** A standalone node always reports the role of a master, and may still receive a snapshot. */
    private void snapshotTransfer(boolean isMaster, BiConsumer<String, Object> line) {
        Progress receiving = snapshotStore.receiving();
        if (receiving != null || !isMaster) {
            line.accept("master_sync_in_progress", receiving == null ? 0 : 1);
        }
        if (receiving != null) {
            line.accept("master_sync_total_bytes", receiving.total());
            line.accept("master_sync_read_bytes", receiving.done());
            line.accept("master_sync_left_bytes", receiving.total() - receiving.done());
            line.accept("master_sync_perc", percent(receiving));
            line.accept("master_sync_last_io_seconds_ago", (env.nanoTime() - receiving.advancedAt()) / 1_000_000_000L);
        }
    }

    private void raft(GroupChannel client, NodeStatus status, BiConsumer<String, Object> line) {
        line.accept("raft_node_id", status.id());
        line.accept("raft_cluster_id", Long.toHexString(status.clusterId()));
        line.accept("raft_state", status.clusterId() == 0 ? "uninitialized" : "up");
        line.accept("raft_role", status.role().name().toLowerCase(Locale.ROOT));
        boolean voting = status.members().stream().anyMatch(m -> m.storeId() == status.storeId() && m.voter());
        line.accept("raft_is_voting", voting ? "yes" : "no");
        EngineStatus engine = cluster.engineStatus();
        line.accept("raft_recovering", engine.recovering());
        line.accept("raft_disk_space", host.space().state());
        String leaderId = status.members().stream()
                .filter(m -> m.address().equals(status.leader().orElse("")))
                .map(MemberInfo::id)
                .findFirst()
                .orElse("");
        line.accept("raft_leader_id", leaderId);
        line.accept("raft_current_term", status.term());
        line.accept("raft_num_nodes", status.members().size());
        line.accept(
                "raft_num_voting_nodes",
                status.members().stream().filter(MemberInfo::voter).count());
        int number = 1;
        for (MemberInfo member : status.members()) {
            line.accept(
                    "raft_node" + number++,
                    "id=" + member.id() + ",voting=" + (member.voter() ? "yes" : "no") + ",addr="
                            + host(member.address()) + ",port=" + port(member.address()));
        }
        VersionCommands.info(client, status).forEach((name, value) -> line.accept("raft_" + name, value));
        line.accept("raft_current_index", status.lastIndex());
        line.accept("raft_commit_index", status.commitIndex());
        line.accept("raft_last_applied_index", status.appliedIndex());
        line.accept("raft_snapshot_last_idx", status.snapshotIndex());
        line.accept("raft_log_entries", status.lastIndex() - status.snapshotIndex());
        host.metrics(status, engine.metrics()).forEach((name, value) -> line.accept("raft_" + name, value));
    }
}

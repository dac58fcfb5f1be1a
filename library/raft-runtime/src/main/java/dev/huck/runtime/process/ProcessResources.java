package dev.huck.runtime.process;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.disk.DiskBudget;
import dev.huck.runtime.disk.DiskSpaceMonitor;
import dev.huck.runtime.disk.ReplicaDiskUsage;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.memory.HeapMonitor;
import dev.huck.runtime.metrics.NodeMetrics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The resources of a node. A replica of another group has its own instance, with views of the node's resources.
 *
 * @param environment clocks, threads, randomness and the locked directory
 * @param transport the one port, for clients and peers
 * @param files the thread that reads and writes snapshots and other files
 * @param budget memory for commands and replies in progress
 * @param disk this replica's part of the node's disk budget
 * @param replay shared by all replicas of the node
 * @param hold shared by all replicas of the node
 * @param recordingTime the time that all replicas of the node may spend on recording their states
 * @param problems finds the problems that the node reports to the other members
 * @param checksumCost limits how often replicas compare their states
 * @param clock the time of day that the node believes
 * @param heap monitors the heap; null if the heap can't be measured
 */
public record ProcessResources(
        NodeEnvironment environment,
        Options options,
        Transport transport,
        EventThread files,
        ClientMemoryBudget budget,
        NodeMetrics metrics,
        DiskSpaceMonitor space,
        ReplicaDiskUsage disk,
        StartupReplay replay,
        VersionHold hold,
        TimeBudget recordingTime,
        ProblemSources problems,
        ChecksumCost checksumCost,
        ClusterClock clock,
        @Nullable HeapMonitor heap) {

    /** Creates the resources of a starting process, which take ownership of the environment and the transport. */
    public static ProcessResources of(NodeEnvironment environment, Options options, Transport transport) {
        EventThread files = environment.newThread("files");
        return new ProcessResources(
                environment,
                options,
                transport,
                files,
                new ClientMemoryBudget(environment.memoryBudget(options.memoryBudgetBytes())),
                new NodeMetrics(),
                new DiskSpaceMonitor(environment, files, options.diskWarningBytes()),
                new DiskBudget(environment, options, files).newReplica(),
                new StartupReplay(),
                new VersionHold(options),
                new TimeBudget(environment::nanoTime),
                new ProblemSources(),
                new ChecksumCost(),
                new ClusterClock(environment),
                environment
                        .heap()
                        .map(heap -> new HeapMonitor(heap, environment.newThread("heap"), environment::nanoTime))
                        .orElse(null));
    }

    /** Creates the resources of a replica of another group, which shares this node's memory budget and heap monitor. */
    public ProcessResources forReplica(NodeEnvironment replica, Options replicaOptions, Transport replicaTransport) {
        EventThread replicaFiles = replica.newThread("files");
        return new ProcessResources(
                replica,
                replicaOptions,
                replicaTransport,
                replicaFiles,
                budget.newView(),
                metrics.forReplica(),
                new DiskSpaceMonitor(replica, replicaFiles, replicaOptions.diskWarningBytes()),
                disk.budget().newReplica(),
                replay,
                hold,
                recordingTime,
                problems.forReplica(),
                checksumCost.forReplica(),
                clock,
                heap);
    }

    /**
     * Starts monitoring the disk space.
     *
     * @param listener notified when disk space runs low or is sufficient again
     */
    public void start(Consumer<NodeEvent> listener) {
        disk.budget().add(disk);
        if (environment.replica() == null) {
            space.afterEachCheck(disk.budget()::requestCheck);
        }
        space.start(listener);
    }

    /**
     * Returns the statistics that every engine has, under the names used by Finn and HashiCorp's Raft library.
     *
     * @param own the statistics specific to the engine
     */
    public Map<String, String> stats(NodeStatus status, Map<String, String> own) {
        Map<String, String> stats = new TreeMap<>(own);
        stats.put("applied_index", Long.toString(status.appliedIndex()));
        stats.put("commit_index", Long.toString(status.commitIndex()));
        stats.put("disk_space", space.state());
        stats.put("fsm_pending", Long.toString(Math.max(0, status.commitIndex() - status.appliedIndex())));
        stats.put("last_log_index", Long.toString(status.lastIndex()));
        stats.put("last_snapshot_index", Long.toString(status.snapshotIndex()));
        stats.put("num_peers", Integer.toString(Math.max(0, status.members().size() - 1)));
        stats.put("state", Member.roleName(status.role()));
        stats.put("term", Long.toString(status.term()));
        metrics.all().forEach((name, value) -> stats.put(name, Long.toString(value)));
        return stats;
    }

    /**
     * Returns all counters and gauges.
     *
     * @param own the gauges specific to the engine
     */
    public Map<String, Long> metrics(NodeStatus status, Map<String, Long> own) {
        Map<String, Long> all = metrics.all();
        all.putAll(metrics.gauges());
        all.put("term", status.term());
        all.put("last_index", status.lastIndex());
        all.put("commit_index", status.commitIndex());
        all.put("applied_index", status.appliedIndex());
        all.put("snapshot_index", status.snapshotIndex());
        all.put("commands_under_way_bytes", budget.held());
        all.put("commands_under_way_limit", budget.limit());
        space.space().ifPresent(now -> {
            all.put("disk_used_bytes", now.used());
            all.put("disk_free_bytes", now.free());
        });
        all.putAll(own);
        return all;
    }

    /**
     * Returns the versions that this member may offer now: those within its limit, and no newer version of its program
     * before the node has replayed its logs.
     *
     * @param announced the versions that the member has offered before, which it does not withdraw
     */
    public SupportedVersions versionsToOffer(SupportedVersions supported, SupportedVersions announced) {
        SupportedVersions all = environment
                .versionLimit()
                .atLeast(announced.protocolMax(), announced.machineMax())
                .apply(supported);
        return replay.isComplete() ? all : all.withMachineUpTo(announced.machineMax());
    }

    /** Closes the port and stops the monitors, once every group has stopped. The other threads keep running. */
    public void stop() {
        transport.close();
        stopThreads();
    }

    /** Like {@link #stop}, but leaves the transport open. */
    public void stopThreads() {
        metrics.detach();
        problems.detach();
        checksumCost.detach();
        disk.budget().remove(disk);
        if (heap != null && environment.replica() == null) {
            heap.stop();
        }
        files.close();
    }

    /** Ends the remaining threads and unlocks the directory for the next node. Call after {@link #stop}. */
    public void close() {
        budget.close();
        environment.close();
    }
}

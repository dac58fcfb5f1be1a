package dev.huck.example.clone.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code bin/clone follow --switch}: stops writes at the source, waits until the cluster has the last write, and opens
 * the cluster for writes. It is a separate program, so that {@link LiveRedisImporter} can run as a service.
 */
final class MigrationSwitchover {
    /**
     * Redis refuses writes for as long as this setting exceeds its number of replicas. {@code CLIENT PAUSE} would time
     * out, and the source would then accept writes that are not copied.
     */
    private static final String FENCE_SETTING = "min-replicas-to-write";

    /**
     * This offset is added to the source's own value of the setting, so that a later attempt can recover the original
     * value.
     */
    private static final int FENCE_OFFSET = 1_000_000;

    /**
     * The releases in which the setting also stops scripts, and transactions that were queued earlier: 6.0.17 and later
     * 6.0, 6.2.7 and later 6.2, and all since 7.0. Release candidates of 7.0 report 6.9, and development builds of any
     * age report 255.
     */
    private static final Pattern FENCEABLE_VERSIONS =
            Pattern.compile("6\\.0\\.(1[7-9]|[2-9]\\d)|6\\.2\\.([7-9]|[1-9]\\d)|([7-9]|[1-9]\\d)\\.\\d+\\.\\d+");

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(Long.getLong("huck.switch.seconds", 20));

    /** A server of the source, and its value of the setting before this attempt. */
    private record Fence(SourceRedis server, int found) {
        int original() {
            return found % FENCE_OFFSET;
        }

        String undo() {
            return "CONFIG SET " + FENCE_SETTING + " " + original();
        }
    }

    private final SourceMasters source;
    private final List<MigrationTargetClient> groups;
    private final MigrationProgressPrinter printer;
    private final List<Fence> fences = new ArrayList<>();

    MigrationSwitchover(SourceMasters source, List<MigrationTargetClient> groups, MigrationProgressPrinter printer) {
        this.source = source;
        this.groups = groups;
        this.printer = printer;
    }

    /** Completes the switchover for a source whose writes the operator has already stopped. */
    void finish() throws InterruptedException {
        if (!endRemainingShards()) {
            end(catchUp());
        }
        printer.print("the cluster has all data of " + source + ", and accepts writes now");
    }

    /** Explains why {@code --switch} could lose writes at the version of one of the servers; empty if it could not. */
    static Optional<String> versionProblem(SourceMasters source) {
        for (SourceRedis server : source.servers()) {
            String version = server.version();
            if (!FENCEABLE_VERSIONS.matcher(version).matches()) {
                return Optional.of("--switch can't stop the writes of " + server + ", which reports "
                        + (version.isEmpty() ? "no version" : "version " + version) + ": only the releases of Redis"
                        + " since 6.0.17, 6.2.7 and 7.0 are known to apply " + FENCE_SETTING + " to scripts. Stop all"
                        + " clients that write, then use --finish");
            }
        }
        return Optional.empty();
    }

    void run() throws InterruptedException {
        Optional<String> problem = versionProblem(source);
        if (problem.isPresent()) {
            throw new MigrationException(problem.get());
        }
        for (SourceRedis server : source.servers()) {
            fences.add(new Fence(server, fence(server)));
            int otherReplicas = server.info().replicas() - 1;
            if (otherReplicas > 0) {
                printer.warn(server + " has " + MigrationProgressPrinter.count(otherReplicas, "other replica")
                        + ". A replica that is promoted accepts writes, and those writes are not copied: stop Sentinel or"
                        + " any other automatic failover, or stop the replicas");
            }
        }
        if (fences.stream().allMatch(fence -> fence.found() == fence.original())) {
            stopAndEnd();
        } else {
            resume();
        }
        printer.print("Point the application to the cluster now: " + source
                + " refuses writes until it restarts or receives " + undo());
    }

    private void stopAndEnd() throws InterruptedException {
        catchUp(); // Catch up first, so that writes are stopped only while the remaining commands are copied.
        printer.print("stopping writes at " + source + ". If this is interrupted: " + advice());
        long start = System.nanoTime();
        List<RedisImportStatus> statuses;
        try {
            stopWrites();
            statuses = catchUp();
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". Nothing was switched: " + source + " " + removeFences());
        }
        try {
            end(statuses);
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". " + source + " refuses writes: " + advice());
        }
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        printer.print(
                "switched: the cluster has all data, and accepts writes. Writes were paused for " + millis + " ms");
    }

    private void stopWrites() {
        fences.forEach(fence -> fence.server().set(FENCE_SETTING, Integer.toString(FENCE_OFFSET + fence.original())));
    }

    /**
     * Continues after an earlier attempt that stopped the writes of some or all masters. That attempt may have opened the
     * cluster, so the source is not unfenced.
     */
    private void resume() throws InterruptedException {
        try {
            boolean isFollowing = RedisImportStatus.of(groups.get(0)).isImporting();
            if (isFollowing) {
                stopWrites();
                end(catchUp());
            }
            if (isFollowing || endRemainingShards()) {
                printer.print("switched: the cluster has all data, and accepts writes");
                return;
            }
        } catch (MigrationException e) {
            throw new MigrationException(
                    e.getMessage() + ". An earlier --switch has stopped writes at " + source + ": " + advice());
        }
        throw new MigrationException(
                "the cluster follows no Redis, and an earlier --switch has stopped writes at " + source
                        + ". If that switch was to this cluster, it is complete: point the application to the cluster");
    }

    /**
     * Returns recovery advice. The operator must check the cluster first, because writes at the source are not copied
     * once the cluster is open.
     */
    private String advice() {
        return "run --switch again. To give up instead, check that IMPORT STATUS at the cluster still names a run,"
                + " then send the source " + undo();
    }

    private String undo() {
        return fences.size() == 1
                ? fences.get(0).undo()
                : fences.stream()
                        .map(fence -> fence.undo() + " at " + fence.server())
                        .collect(Collectors.joining(", "));
    }

    /** Lets the source accept writes again, and returns a description of the source's resulting state. */
    private String removeFences() {
        String state = "accepts writes as before";
        for (Fence fence : fences) {
            try {
                fence.server().set(FENCE_SETTING, Integer.toString(fence.original()));
            } catch (MigrationException e) {
                state = "may refuse writes: try again, or send it " + undo();
            }
        }
        return state;
    }

    private static int fence(SourceRedis server) {
        if (!server.info().isPrimary()) {
            throw new MigrationException(
                    server + " is a replica, so writes can't be stopped there: stop the writes yourself, wait until"
                            + " the replica has received all of them, then use --finish");
        }
        try {
            if (server.setting("min-replicas-max-lag").equals("0")) {
                throw new MigrationException(
                        "with min-replicas-max-lag 0, " + server + " can't be made to refuse writes");
            }
            return Integer.parseInt(server.setting(FENCE_SETTING));
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". Stop the writes yourself, then use --finish");
        }
    }

    /** Waits until every group has reached the current replication offset of every server, and returns their statuses. */
    private List<RedisImportStatus> catchUp() throws InterruptedException {
        source.requireUnchanged();
        source.requireSameFunctions();
        List<SourceRedis.ReplicationInfo> infos =
                source.servers().stream().map(SourceRedis::info).toList();
        long start = System.nanoTime();
        List<RedisImportStatus> statuses = new ArrayList<>();
        while (statuses.size() < groups.size()) {
            RedisImportStatus status = RedisImportStatus.of(groups.get(statuses.size()));
            long behind = bytesBehind(status, infos);
            if (behind == 0) {
                statuses.add(status);
            } else if (System.nanoTime() - start > CATCH_UP_TIMEOUT.toNanos()) {
                throw new MigrationException("the cluster is still " + MigrationProgressPrinter.count(behind, "byte")
                        + " behind: follow has to be running, and up to date");
            } else {
                Thread.sleep(2);
            }
        }
        source.requireUnchanged(); // A replica that was promoted meanwhile accepts writes.
        return statuses;
    }

    private long bytesBehind(RedisImportStatus status, List<SourceRedis.ReplicationInfo> infos) {
        MigrationPosition position = status.position();
        if (!status.isImporting()) {
            throw new MigrationException(
                    "the cluster follows no Redis: run follow first, without --switch or --finish");
        } else if (!status.failure().isEmpty()) {
            throw new MigrationException(status.failure() + "; run follow again with --replace");
        } else if (position == null) {
            throw new MigrationException(
                    "the cluster's copy is not complete: wait until follow says that it is up to date");
        }
        source.requireLayoutOf(position);
        long behind = 0;
        for (int master = 0; master < infos.size(); master++) {
            RedisReplicationPosition reached = position.sources().get(master);
            if (!infos.get(master).sharesHistoryWith(reached)) {
                throw new MigrationException("the cluster follows another Redis than "
                        + source.servers().get(master) + ", or the source has restarted");
            }
            behind += Math.max(0, infos.get(master).offset() - reached.offset());
        }
        return behind;
    }

    /** Opens the groups. The default group is first, so that no shard accepts writes while {@code IMPORT STATUS} names a run. */
    private void end(List<RedisImportStatus> statuses) throws InterruptedException {
        for (int i = 0; i < groups.size(); i++) {
            MigrationTargetClient group = groups.get(i);
            RedisImportStatus status = statuses.get(i);
            if (status.isImporting()) {
                group.retry(() -> group.call("IMPORT", "END", status.run()));
            }
        }
    }

    /** Completes a switchover that has opened the default group but not all shards. Returns false if there is none. */
    private boolean endRemainingShards() throws InterruptedException {
        List<RedisImportStatus> statuses = RedisImportStatus.of(groups);
        List<RedisImportStatus> remaining =
                statuses.stream().filter(RedisImportStatus::isImporting).toList();
        if (statuses.get(0).isImporting()
                || remaining.isEmpty()
                || remaining.stream().anyMatch(status -> status.position() == null)) {
            return false;
        }
        end(statuses);
        return true;
    }
}

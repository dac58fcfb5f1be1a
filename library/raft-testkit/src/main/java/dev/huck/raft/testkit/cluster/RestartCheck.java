package dev.huck.raft.testkit.cluster;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.cluster.RecordedLog.Start;
import dev.huck.raft.testkit.sim.machine.RestoreCheck;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.node.OfflineReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs the {@link RestoreCheck} when a node of a {@link TestCluster} restarts. The check has replicas of its own, because timing decides
 * which snapshot the node loads, and whether it loads any.
 */
final class RestartCheck {
    private final Set<String> notCompared = ConcurrentHashMap.newKeySet();
    private final Map<String, RestoreCheck> byGroup = new ConcurrentHashMap<>();

    void leaveOut(Collection<String> names) {
        notCompared.addAll(names);
    }

    /** Thread-safe. */
    void record(String group, Command command) {
        checkOf(group).record(command);
    }

    void clear() {
        byGroup.clear();
    }

    RestoreCheck checkOf(String group) {
        return byGroup.computeIfAbsent(group, any -> new RestoreCheck(notCompared));
    }

    /** Checks all groups of a kind, and throws an {@link AssertionError} at the first difference. */
    void run(RecordedLogs logs, String kind, Supplier<? extends Machine> program) {
        if (!logs.hasStateObject(kind)) {
            return;
        }
        for (RecordedLog log : logs.ofKind(kind)) {
            Optional<String> difference = EngineLogger.muted(() -> firstDifference(logs, log, program));
            if (difference.isPresent()) {
                String group = log.group().equals(Groups.DEFAULT) ? "" : "in the group '" + log.group() + "', ";
                throw new AssertionError("a restart could lose data: " + group + difference.get());
            }
        }
    }

    private Optional<String> firstDifference(RecordedLogs logs, RecordedLog log, Supplier<? extends Machine> program) {
        try (OfflineReplica original = new OfflineReplica(logs.newPath(), program);
                OfflineReplica restored = new OfflineReplica(logs.newPath(), program);
                OfflineReplica spare = new OfflineReplica(logs.newPath(), program)) {
            Path snapshot = logs.newPath();
            if (!RestoreCheck.appliesTo(original.machine()) || !replayAndSave(log, original, snapshot)) {
                return Optional.empty();
            }
            long nanos = LogEntryCodec.stamp(log.read(original.index()).payload());
            Optional<String> difference = checkOf(log.group())
                    .firstDifference(
                            original.machine(),
                            load(restored, snapshot),
                            () -> load(spare, snapshot),
                            original.index(),
                            nanos);
            Files.delete(snapshot);
            return difference;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns false if there is no snapshot to compare. The nodes themselves report a program that can't replay or save. */
    private static boolean replayAndSave(RecordedLog log, OfflineReplica replica, Path snapshot) {
        Start start = log.startFor(replica.machine().versions().oldest());
        long end = log.lastIndex();
        if (start == null || start.index() >= end) {
            return false;
        }
        try {
            log.load(replica, start, end);
            while (replica.index() < end) {
                replica.apply(log.read(replica.index() + 1));
            }
            if (!SnapshotExchangeCheck.hasSnapshots(replica)) {
                return false;
            }
            replica.save(snapshot);
            return true;
        } catch (IOException | RuntimeException reportedByTheNodes) {
            return false;
        }
    }

    static Machine load(OfflineReplica replica, Path snapshot) {
        try {
            replica.load(snapshot);
            return replica.machine();
        } catch (IOException e) {
            throw new AssertionError("the program can't read its own snapshot: " + e.getMessage(), e);
        }
    }
}

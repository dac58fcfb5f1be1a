package dev.huck.runtime.node;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.TableStoreMonitor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reads the metrics of the state machine and its feed on the state machine's thread. At most one read waits for that thread. Thread-safe. */
final class MachineMetricsReader {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long TIMEOUT_MILLIS = 1_000;

    /** The read that waits for the state machine's thread. After its timeout, its result is an empty list. */
    private @Nullable CompletableFuture<List<Metric>> pending;

    CompletionStage<List<Metric>> read(StateMachineRunner runner, Supplier<Machine> machine) {
        TableStoreMonitor tables = runner.tableStore();
        List<Metric> ofStore = tables == null ? List.of() : tables.measurements();
        return readOnThread(runner, machine)
                .thenApply(own -> Stream.concat(own.stream(), ofStore.stream()).toList());
    }

    private synchronized CompletionStage<List<Metric>> readOnThread(
            StateMachineRunner runner, Supplier<Machine> machine) {
        if (runner.startup().isStarting() || runner.persistence().isLoadingSnapshot()) {
            return CompletableFuture.completedFuture(List.of());
        }
        CompletableFuture<List<Metric>> read = pending;
        if (read == null) {
            CompletableFuture<List<Metric>> started = new CompletableFuture<List<Metric>>()
                    .completeOnTimeout(List.of(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            read = started;
            pending = started;
            runner.execute(() -> {
                clearPending();
                List<Metric> metrics = Stream.concat(
                                measure(machine.get()).stream(), runner.feedReader().measurements().stream())
                        .toList();
                runner.health().runCallback(() -> started.complete(metrics));
            });
        }
        return read.copy();
    }

    private synchronized void clearPending() {
        pending = null;
    }

    private static List<Metric> measure(Machine machine) {
        try {
            return List.copyOf(machine.measurements());
        } catch (Throwable e) {
            LOG.error("the state machine's metrics can't be read", e);
            return List.of();
        }
    }
}

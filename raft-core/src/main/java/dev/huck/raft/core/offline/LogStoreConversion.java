package dev.huck.raft.core.offline;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import dev.huck.runtime.disk.LogFolder;
import java.nio.file.Path;
import java.util.List;

/**
 * Copies a node's log into another log store. The copy replaces the log once it is synced and has been compared with
 * it, entry by entry.
 */
record LogStoreConversion(
        OfflineNodeDirectory node, NodeDirectory.Check log, String sourceBackend, LogStoreProvider targetProvider)
        implements NodeDirectory.Change {
    /** The folder of a new log that is to replace the current one. */
    static final String NEW_LOG_FOLDER = "log.new";

    static LogStoreConversion plan(OfflineNodeDirectory node, DataDirectoryScan found, String backend) {
        LogStoreProvider targetProvider = Providers.choose(LogStoreProvider.class, LogStoreProvider::name, backend);
        String sourceBackend = found.backend();
        if (sourceBackend == null) {
            throw new HuckException.StartFailed(
                    "ERR there is no log yet: start the node with --backend " + backend, null);
        }
        if (!targetProvider.isDurable()) {
            throw new HuckException.StartFailed("ERR the log store '" + backend + "' is not durable", null);
        }
        return new LogStoreConversion(node, found.check(), sourceBackend, targetProvider);
    }

    private boolean isDone() {
        return sourceBackend.equals(targetProvider.name());
    }

    private String oldLogName() {
        return LogFolder.freeName(node.directory(), LogFolder.NAME + "." + sourceBackend);
    }

    @Override
    public List<String> steps() {
        if (isDone()) {
            return List.of();
        }
        String entries =
                log.entries() + " entries" + (log.entries() == 0 ? "" : ", " + log.first() + " to " + log.last());
        return List.of(
                "Copy the log (" + entries + ") from " + sourceBackend + " to " + targetProvider.name() + ", into "
                        + NEW_LOG_FOLDER + ".",
                "Compare the copy with the log, entry by entry.",
                "Rename the current log to " + oldLogName() + " and put the copy in its place.");
    }

    @Override
    public List<String> losses() {
        return List.of();
    }

    @Override
    public List<String> carryOut() {
        if (isDone()) {
            return List.of();
        }
        String kept = oldLogName();
        return node.change(environment -> {
            environment.disk().deleteFolder(NEW_LOG_FOLDER);
            Path fresh = node.directory().resolve(NEW_LOG_FOLDER);
            try (LogStore from = environment.openLog(Durability.HIGH)) {
                try (LogStore to = targetProvider.open(fresh, Durability.HIGH)) {
                    LogCopier.copy(from, from.base(), from.last().index(), to);
                }
                // Reopen the copy, to compare the entries that a starting node will read.
                try (LogStore to = targetProvider.open(fresh, Durability.HIGH)) {
                    LogCopier.compare(from, to);
                }
            }
            LogFolder.replace(environment.disk(), NEW_LOG_FOLDER, kept);
            return List.of(
                    "Start the node as before; with an option --backend " + sourceBackend
                            + " it logs that the log on disk is used.",
                    "Delete " + node.directory().resolve(kept) + " once the node has run for a while.");
        });
    }
}

package dev.huck.raft.core.offline;

import dev.huck.raft.api.DirectoryChange;
import dev.huck.raft.api.DirectoryCheck;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.core.host.LogFolder;
import java.nio.file.Path;
import java.util.List;

/**
 * Copies a node's log into another log store. The copy replaces the log once it is synced and has been compared with
 * it, entry by entry.
 */
final class Conversion implements DirectoryChange {
    /** The folder of a new log that is to replace the current one. */
    static final String FRESH = "log.new";

    private final StoppedNode node;
    private final DirectoryCheck log;
    private final String before;
    private final LogStoreProvider after;

    private Conversion(StoppedNode node, DirectoryCheck log, String before, LogStoreProvider after) {
        this.node = node;
        this.log = log;
        this.before = before;
        this.after = after;
    }

    static Conversion plan(StoppedNode node, Found found, String backend) {
        LogStoreProvider after = Providers.choose(LogStoreProvider.class, LogStoreProvider::name, backend);
        String before = found.backend();
        if (before == null) {
            throw new HuckException.StartFailed(
                    "ERR there is no log yet: start the node with --backend " + backend, null);
        }
        if (!after.isDurable()) {
            throw new HuckException.StartFailed("ERR the log store '" + backend + "' is not durable", null);
        }
        return new Conversion(node, found.check(), before, after);
    }

    private boolean isDone() {
        return before.equals(after.name());
    }

    private String kept() {
        return LogFolder.freeName(node.directory(), LogFolder.NAME + "." + before);
    }

    @Override
    public List<String> steps() {
        if (isDone()) {
            return List.of();
        }
        String entries =
                log.entries() + " entries" + (log.entries() == 0 ? "" : ", " + log.first() + " to " + log.last());
        return List.of(
                "Copy the log (" + entries + ") from " + before + " to " + after.name() + ", into " + FRESH + ".",
                "Compare the copy with the log, entry by entry.",
                "Rename the current log to " + kept() + " and put the copy in its place.");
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
        String kept = kept();
        return node.change(environment -> {
            environment.disk().deleteFolder(FRESH);
            Path fresh = node.directory().resolve(FRESH);
            try (LogStore from = environment.openLog(Durability.HIGH)) {
                try (LogStore to = after.open(fresh, Durability.HIGH)) {
                    LogPieces.copy(from, from.base(), from.last().index(), to);
                }
                // Reopen the copy, to compare the entries that a starting node will read.
                try (LogStore to = after.open(fresh, Durability.HIGH)) {
                    LogPieces.compare(from, to);
                }
            }
            LogFolder.replace(environment.disk(), FRESH, kept);
            return List.of(
                    "Start the node as before; with an option --backend " + before
                            + " it logs that the log on disk is used.",
                    "Delete " + node.directory().resolve(kept) + " once the node has run for a while.");
        });
    }
}

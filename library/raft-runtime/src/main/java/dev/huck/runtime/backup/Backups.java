package dev.huck.runtime.backup;

import dev.huck.raft.api.Health;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.OutcomeRecord;
import java.util.List;

/** The scheduled backups of a node, or of one of its replicas. Thread-safe. */
public interface Backups {
    /** Queues committed entries for the archive. Never waits. */
    void onCommitted(List<LogEntry> entries);

    /** Queues the outcomes of applied entries for the archive. Never waits. */
    void onOutcomes(List<OutcomeRecord> records);

    void start();

    /** Archives the remaining entries. A node waits for that for up to two seconds; a replica does not wait. */
    void stop();

    /** Returns the check {@link Health#BACKUPS}. */
    Health.Check check();
}

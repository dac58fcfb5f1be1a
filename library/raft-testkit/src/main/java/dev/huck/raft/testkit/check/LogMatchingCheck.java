package dev.huck.raft.testkit.check;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Checks the log matching property: if two logs have an entry with the same index and term, the entries are equal, and
 * so are the terms of the preceding entries (Raft §5.3). By induction, the logs are equal up to that index.
 */
public final class LogMatchingCheck {
    private final InvariantViolationReporter report;
    private final CRC32C checksum = new CRC32C();
    /** For each index, one entry per term that was ever written at that index; usually there is only one. */
    private final List<@Nullable EntryFingerprint> byIndex = new ArrayList<>();

    private record EntryFingerprint(
            long term,
            long previousTerm,
            long content,
            @Nullable EntryFingerprint next) {}

    public LogMatchingCheck(InvariantViolationReporter report) {
        this.report = report;
    }

    /**
     * Forgets all entries, because the first node lost its log before any other node had received an entry, and will
     * bootstrap the cluster again.
     */
    public void resetAfterLostBootstrap() {
        byIndex.clear();
    }

    /**
     * Checks an entry that a node appends.
     *
     * @param previous the position of the preceding entry in that node's log
     */
    public void appended(LogPosition previous, LogEntry entry) {
        checksum.reset();
        checksum.update(entry.payload(), 0, entry.payload().length);
        int index = (int) entry.index();
        while (byIndex.size() <= index) {
            byIndex.add(null);
        }
        for (EntryFingerprint known = byIndex.get(index); known != null; known = known.next) {
            if (known.term == entry.term()) {
                if (known.previousTerm != previous.term() || known.content != checksum.getValue()) {
                    report.violated(
                            "log matching",
                            "entry " + index + " of term " + entry.term() + " is not the same everywhere: after term "
                                    + known.previousTerm + " and " + previous.term() + ", content "
                                    + Long.toHexString(known.content) + " and "
                                    + Long.toHexString(checksum.getValue()));
                }
                return;
            }
        }
        byIndex.set(
                index, new EntryFingerprint(entry.term(), previous.term(), checksum.getValue(), byIndex.get(index)));
    }
}

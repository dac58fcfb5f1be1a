package dev.huck.raft.testkit.check;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.check.Report;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * If two logs have an entry with the same index and term, the entries are equal, and so are the entries before them
 * (Raft §5.3). By induction, the logs are equal up to there.
 */
public final class LogMatching {
    private final Report report;
    private final CRC32C checksum = new CRC32C();
    /** By index: all entries with different terms that were ever written there, usually one. */
    private final List<@Nullable Known> byIndex = new ArrayList<>();

    private record Known(long term, long previousTerm, long content, @Nullable Known next) {}

    /**
     * A check.
     *
     * @param report told of violations
     */
    public LogMatching(Report report) {
        this.report = report;
    }

    /**
     * The first node of a cluster has lost everything before any other node had received it, and will create the
     * cluster again.
     */
    public void unfounded() {
        byIndex.clear();
    }

    /**
     * A node appends an entry.
     *
     * @param previous the last entry before
     * @param entry the entry
     */
    public void appended(LogPosition previous, LogEntry entry) {
        checksum.reset();
        checksum.update(entry.payload(), 0, entry.payload().length);
        int index = (int) entry.index();
        while (byIndex.size() <= index) {
            byIndex.add(null);
        }
        for (Known known = byIndex.get(index); known != null; known = known.next) {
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
        byIndex.set(index, new Known(entry.term(), previous.term(), checksum.getValue(), byIndex.get(index)));
    }
}

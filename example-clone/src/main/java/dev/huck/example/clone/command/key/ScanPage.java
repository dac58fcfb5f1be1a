package dev.huck.example.clone.command.key;

import dev.huck.example.clone.command.key.RecentScanCursors.Position;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the results of a single call of {@code SCAN} or one of its variants. Keys are visited in order, so a scan could follow new keys
 * for ever. Once it has visited as many keys as there were at its start, each page is therefore longer than the last by {@code COUNT}.
 */
final class ScanPage {
    private final ScanOptions options;
    private final List<byte[]> found = new ArrayList<>();
    private final CommandHeapGuard.AllocationCounter allocations;
    private long left;
    private long expected;
    private byte @Nullable [] next;

    ScanPage(ScanOptions options, long expected, CommandHeapGuard.AllocationCounter allocations) {
        this.expected = expected;
        this.allocations = allocations;
        this.options = options;
        left = expected < 0 ? (long) (options.count() + Math.sqrt(-2.0 * expected * options.count())) : options.count();
    }

    /**
     * Whether this key still belongs to the page. If not, either the next page starts at the key or the scan is
     * complete.
     */
    boolean admits(byte[] key) {
        if (options.pattern().isPastMatches(key)) {
            return false;
        }
        if (left == 0 || allocations.isFull()) {
            next = key;
            return false;
        }
        left--;
        expected -= expected == Position.UNCOUNTED ? 0 : 1;
        return true;
    }

    void add(byte[] text) {
        allocations.count(text.length);
        found.add(text);
    }

    void write(ReadContext context, Reply reply, ScanCursors cursors, ScannedKeys keys) {
        reply.array(2);
        reply.text(Long.toString(next == null ? 0 : cursors.remember(context, new Position(next, expected), keys)));
        reply.array(found.size());
        found.forEach(reply::bulk);
    }
}

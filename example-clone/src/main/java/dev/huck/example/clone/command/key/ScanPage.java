package dev.huck.example.clone.command.key;

import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the results of a single call of {@code SCAN} or one of its variants. */
final class ScanPage {
    private final ScanOptions options;
    private final List<byte[]> found = new ArrayList<>();
    private final CommandHeapGuard.AllocationCounter allocations;
    private long left;
    private byte @Nullable [] next;

    ScanPage(ScanOptions options, CommandHeapGuard.AllocationCounter allocations) {
        this.allocations = allocations;
        this.options = options;
        left = options.count();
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
        return true;
    }

    void add(byte[] text) {
        allocations.count(text.length);
        found.add(text);
    }

    void write(ReadContext context, Reply reply, ScanCursors cursors, ScannedKeys keys) {
        reply.array(2);
        reply.text(Long.toString(next == null ? 0 : cursors.remember(context, next, keys)));
        reply.array(found.size());
        found.forEach(reply::bulk);
    }
}

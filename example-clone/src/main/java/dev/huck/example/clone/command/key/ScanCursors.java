package dev.huck.example.clone.command.key;

import dev.huck.example.clone.command.key.RecentScanCursors.Position;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps scan cursors to the keys at which scans resume. A cursor is a number and can't hold a key, so the keys of recent
 * cursors are cached. The key of any other cursor, such as a cursor from another node, is searched for
 * ({@link ScanCursorFormat}); if that key has been deleted, the scan restarts. So, as in Redis, a scan returns every key
 * that existed throughout, and may return some keys twice.
 *
 * <p>A script or transaction must get the same result on every node, so it uses only the cached cursors that scripts
 * and transactions created. These cursors are part of the replicated state.
 */
public final class ScanCursors {
    private static final int MAX_REPLICATED_KEY_BYTES = 1 << 20;
    private static final int MAX_LOCAL_KEY_BYTES = 16 << 20;

    private final CommandVersionGate versionGate;
    /** The cursors that this node has returned. */
    private final RecentScanCursors local = new RecentScanCursors(MAX_LOCAL_KEY_BYTES);
    /** The cursors that log entries have returned since command version 4. */
    private final RecentScanCursors replicated = new RecentScanCursors(MAX_REPLICATED_KEY_BYTES);
    /** Before command version 4, the cursors that the write at {@link #index} and {@link #ordinal} has returned. */
    private final RecentScanCursors ofOneWrite = new RecentScanCursors(Long.MAX_VALUE);

    private long index;
    private int ordinal;

    public ScanCursors(CommandVersionGate versionGate) {
        this.versionGate = versionGate;
    }

    /** Returns a copy of the replicated cursors, for a snapshot. */
    public RecentScanCursors capture() {
        return replicated.copy();
    }

    public void restore(DataInput in) throws IOException {
        replicated.restore(in);
    }

    /** Returns and caches the cursor that resumes a scan at the given position. */
    long remember(ReadContext context, Position position, ScannedKeys keys) {
        byte[] key = position.key();
        // A read keeps the old format as long as its cursor may reach an older node or an entry of an older version.
        boolean hasPosition = context instanceof WriteContext
                ? !CommandVersionGate.isBeforeRedis74(context)
                : versionGate.hasAppliedRedis74() || keys.reservedCursorBits() != 0;
        long cursor = hasPosition ? ScanCursorFormat.withPosition(key, keys) : ScanCursorFormat.hashOnly(key);
        local.put(cursor, position);
        if (context instanceof WriteContext write) {
            cursorsOf(write).put(cursor, position);
        }
        return cursor;
    }

    private RecentScanCursors cursorsOf(WriteContext write) {
        if (!CommandVersionGate.isBeforeRedis74(write)) {
            return replicated;
        }
        if (write.index() != index || write.ordinal() != ordinal) {
            index = write.index();
            ordinal = write.ordinal();
            ofOneWrite.clear();
        }
        return ofOneWrite;
    }

    /** Returns the position at which a scan starts or resumes. */
    Position next(ReadContext context, ScanOptions options, ScannedKeys keys) {
        long cursor = options.cursor();
        Position cached = cursor == 0 ? null : findCached(context, cursor);
        byte[] found = cached != null ? cached.key() : cursor == 0 ? null : search(context, cursor, keys);
        byte[] first = options.pattern().first();
        byte[] from = found == null || Arrays.compareUnsigned(found, first) < 0 ? first : found;
        if (context instanceof WriteContext write && write.version() < CommandVersionGate.HUCK_2_VERSION) {
            return new Position(from, Position.UNCOUNTED);
        }
        return new Position(
                from, cached == null || cached.expected() == Position.UNCOUNTED ? keys.size() : cached.expected());
    }

    private static byte @Nullable [] search(ReadContext context, long cursor, ScannedKeys keys) {
        return CommandVersionGate.isBeforeRedis74(context) && keys.reservedCursorBits() == 0
                ? ScanCursorFormat.findHashOnly(cursor, keys)
                : ScanCursorFormat.find(cursor, keys);
    }

    private @Nullable Position findCached(ReadContext context, long cursor) {
        if (context instanceof WriteContext write) {
            return cursorsOf(write).get(cursor);
        }
        Position cached = local.get(cursor);
        return cached == null ? replicated.get(cursor) : cached;
    }
}

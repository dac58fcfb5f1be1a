package dev.huck.coordination.lock;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers the finished requests of a session. A delayed duplicate of such a request must not acquire anything again,
 * because no client would release it. For barriers, which keep no claim, the token is stored for clients that missed
 * the reply.
 */
final class FinishedLockRequests {
    /** The request is not known to have finished. */
    static final long UNKNOWN = -1;

    /** The request has finished, and has no token to return. */
    static final long FINISHED = 0;

    private static final int MAX_ENTRIES = 64;

    private record Request(long number, String path, String as) {}

    private static final Comparator<Request> ORDER = Comparator.comparingLong(Request::number)
            .thenComparing(Request::path)
            .thenComparing(Request::as);

    /** All requests with numbers up to this one have finished. */
    private long floor;

    private final TreeMap<Request, Long> tokens = new TreeMap<>(ORDER);

    /** Returns the token of a finished barrier request, or else {@link #FINISHED} or {@link #UNKNOWN}. */
    long find(long number, String path, String as) {
        Long token = tokens.get(new Request(number, path, as));
        return token != null ? token : number > 0 && number <= floor ? FINISHED : UNKNOWN;
    }

    /** Forgets the finished request without a number, because such a request may be made again. */
    void forget(String path, String as) {
        tokens.remove(new Request(0, path, as));
    }

    void add(long number, String path, String as, long token) {
        if (number == 0 && token == FINISHED) {
            return;
        }
        tokens.put(new Request(number, path, as), token);
        while (tokens.size() > MAX_ENTRIES || isNext(tokens.firstEntry())) {
            floor = Math.max(floor, tokens.pollFirstEntry().getKey().number);
        }
    }

    /**
     * Whether an entry can be merged into {@link #floor}. Most clients number their requests consecutively, so the
     * floor alone describes them.
     */
    private boolean isNext(Map.Entry<Request, Long> first) {
        return first != null && first.getValue() == FINISHED && first.getKey().number <= floor + 1;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(floor);
        out.writeInt(tokens.size());
        for (Map.Entry<Request, Long> each : tokens.entrySet()) {
            out.writeLong(each.getKey().number);
            SnapshotStrings.write(each.getKey().path, out);
            SnapshotStrings.write(each.getKey().as, out);
            out.writeLong(each.getValue());
        }
    }

    void read(DataInput in) throws IOException {
        floor = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            tokens.put(new Request(in.readLong(), SnapshotStrings.read(in), SnapshotStrings.read(in)), in.readLong());
        }
    }
}

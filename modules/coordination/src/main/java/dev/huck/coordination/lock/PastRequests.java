package dev.huck.coordination.lock;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * A session's past requests. A delayed copy of one must not claim anything again, because nobody would release it. For
 * barriers, which leave no other trace, the token is kept for clients that have missed the reply.
 */
final class PastRequests {
    /** Nothing is known of such a request. */
    static final long UNKNOWN = -1;

    /** It is over, without a token to show. */
    static final long OVER = 0;

    private static final int MOST = 64;

    private record Request(long number, String path, String as) {}

    private static final Comparator<Request> ORDER = Comparator.comparingLong(Request::number)
            .thenComparing(Request::path)
            .thenComparing(Request::as);

    /** All numbers up to this one are over. */
    private long floor;

    private final TreeMap<Request, Long> tokens = new TreeMap<>(ORDER);

    /** @return the token; {@link #OVER} or {@link #UNKNOWN} */
    long find(long number, String path, String as) {
        Long token = tokens.get(new Request(number, path, as));
        return token != null ? token : number > 0 && number <= floor ? OVER : UNKNOWN;
    }

    /** A request without a number can be made again. */
    void forget(String path, String as) {
        tokens.remove(new Request(0, path, as));
    }

    void add(long number, String path, String as, long token) {
        if (number == 0 && token == OVER) {
            return;
        }
        tokens.put(new Request(number, path, as), token);
        while (tokens.size() > MOST || isNext(tokens.firstEntry())) {
            floor = Math.max(floor, tokens.pollFirstEntry().getKey().number);
        }
    }

    /** Most clients count one by one, so that one number says it all. */
    private boolean isNext(Map.Entry<Request, Long> first) {
        return first != null && first.getValue() == OVER && first.getKey().number <= floor + 1;
    }

    void write(DataOutput out) throws IOException {
        out.writeLong(floor);
        out.writeInt(tokens.size());
        for (Map.Entry<Request, Long> each : tokens.entrySet()) {
            out.writeLong(each.getKey().number);
            Texts.write(each.getKey().path, out);
            Texts.write(each.getKey().as, out);
            out.writeLong(each.getValue());
        }
    }

    void read(DataInput in) throws IOException {
        floor = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            tokens.put(new Request(in.readLong(), Texts.read(in), Texts.read(in)), in.readLong());
        }
    }
}

package dev.huck.bench.load.protocol;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Counts error replies, and keeps the first one. */
public final class ErrorReplyCounter {
    private long count;
    private @Nullable String first;

    public void add(String text) {
        count++;
        if (first == null) {
            first = text;
        }
    }

    /** Throws if more than the given number of error replies were counted. */
    public void requireAtMost(int max) throws IOException {
        if (count > max) {
            throw new IOException("error replies: " + count + ", the first one: " + first);
        }
    }

    public long count() {
        return count;
    }

    public @Nullable String first() {
        return first;
    }
}

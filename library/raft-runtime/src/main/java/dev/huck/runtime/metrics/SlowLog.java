package dev.huck.runtime.metrics;

import dev.huck.raft.api.Command;
import dev.huck.runtime.logging.RedactedCommand;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands of this node's clients that took the state machine a long time to execute, for {@code SLOWLOG}.
 * Thread-safe.
 */
public final class SlowLog {
    /** Commands are shortened as in Redis, so that a long command does not fill the memory. */
    private static final int MAX_ARGUMENTS = 32;

    private static final int MAX_ARGUMENT_BYTES = 128;

    /** The execution time in microseconds from which a command is logged; negative to log no command. */
    public volatile long slowerThan = 10_000;
    /** The maximum number of slow commands that are kept. */
    public volatile long maxEntries = 128;

    private final ArrayDeque<SlowLogEntry> entries = new ArrayDeque<>();
    private long last;

    /** The log that takes the commands, with its own settings. */
    private volatile SlowLog target = this;

    /**
     * One command in the slow log.
     *
     * @param number the entry's sequential id
     * @param seconds when it ran, since the epoch
     * @param words the command, shortened
     * @param remote its client's address
     * @param name its client's name; empty for none
     */
    public record SlowLogEntry(
            long number, long seconds, long micros, List<byte[]> words, String remote, String name) {}

    /** Makes another log take all further commands, so that a node has one log for all its shards. */
    void redirectTo(SlowLog other) {
        target = other;
    }

    /** Whether a command that took this long belongs in the slow log. */
    public boolean isSlow(long nanos) {
        long threshold = target.slowerThan;
        return threshold >= 0 && nanos / 1_000 >= threshold;
    }

    /**
     * Adds a slow command.
     *
     * @param nanos how long it took
     * @param wallNanos the wall clock
     * @param remote its client's address
     * @param name its client's name
     */
    public void add(Command command, long nanos, long wallNanos, String remote, String name) {
        target.append(RedactedCommand.withoutSecrets(command), nanos, wallNanos, remote, name);
    }

    private void append(Command command, long nanos, long wallNanos, String remote, String name) {
        synchronized (entries) {
            long seconds = wallNanos / 1_000_000_000L;
            entries.addFirst(new SlowLogEntry(last++, seconds, nanos / 1_000, words(command), remote, name));
            while (entries.size() > maxEntries) {
                entries.removeLast();
            }
        }
    }

    private static List<byte[]> words(Command command) {
        List<byte[]> words = new ArrayList<>();
        words.add(text(command.typedName()));
        int all = command.count() + 1;
        int shown = all > MAX_ARGUMENTS ? MAX_ARGUMENTS - 1 : all;
        for (int i = 0; i < shown - 1; i++) {
            // A copy of a whole argument may not fit into the heap.
            byte[] word = new byte[Math.min(command.length(i), MAX_ARGUMENT_BYTES)];
            command.buffer(i).get(word);
            int more = command.length(i) - word.length;
            words.add(
                    more == 0
                            ? word
                            : text(new String(word, StandardCharsets.UTF_8) + "... (" + more + " more bytes)"));
        }
        if (shown < all) {
            words.add(text("... (" + (all - shown) + " more arguments)"));
        }
        return words;
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the newest slow commands, newest first. */
    public List<SlowLogEntry> newest(int count) {
        synchronized (entries) {
            return entries.stream().limit(count).toList();
        }
    }

    /** Returns the number of commands in the slow log. */
    public int size() {
        synchronized (entries) {
            return entries.size();
        }
    }

    /** Removes all commands from the slow log. */
    public void clear() {
        synchronized (entries) {
            entries.clear();
        }
    }
}

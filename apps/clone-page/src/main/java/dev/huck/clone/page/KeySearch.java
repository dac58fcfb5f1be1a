package dev.huck.clone.page;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.common.Glob;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.service.http.DataTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * One request's part of a search for keys. Keys are sorted, and {@code SCAN} visits only those with its pattern's prefix.
 * So the search scans each range that both a pattern of the filter and a pattern of the user allow.
 */
final class KeySearch {
    private static final int ROWS = DataTable.PAGE_ROWS;

    /** One scan keeps the state machine from other commands, so it is limited to some milliseconds. */
    private static final int MAX_COUNT = ROWS << 8;

    private static final int COUNT_FACTOR = 4;
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_SCANS = 100;

    /**
     * One series of scans.
     *
     * @param pattern the index of the filter's pattern
     * @param match the argument of {@code MATCH}
     */
    private record Range(int pattern, String match) {}

    private final Client client;
    private final KeyFilter filter;
    private final List<String> readable;
    private final List<Range> ranges = new ArrayList<>();
    private final List<byte[]> found = new ArrayList<>();
    private final long startNanos = System.nanoTime();

    // The next four fields are the cursor.
    private int range;
    private String scanCursor = "0";
    private int count = ROWS;
    private boolean hasFound;

    private long examined;
    private int scans;

    /** @param readable the user's key patterns */
    KeySearch(Client client, KeyFilter filter, List<byte[]> readable, String cursor) {
        this.client = client;
        this.filter = filter;
        this.readable =
                readable.stream().map(each -> new String(each, ISO_8859_1)).toList();
        List<String> allowed = outermostPrefixes(this.readable);
        for (int i = 0; i < filter.patterns().size(); i++) {
            String pattern = filter.patterns().get(i);
            String wanted = prefix(pattern);
            for (String prefix : allowed) {
                if (wanted.startsWith(prefix)) {
                    ranges.add(new Range(i, pattern));
                } else if (prefix.startsWith(wanted)) {
                    ranges.add(new Range(i, KeyFilter.quote(prefix) + "*"));
                }
            }
        }
        if (!cursor.isEmpty()) {
            resumeAt(cursor);
        }
    }

    private static String prefix(String pattern) {
        return new String(new Glob(pattern.getBytes(ISO_8859_1)).unescapedPrefix(), ISO_8859_1);
    }

    /** Returns the patterns' prefixes in order, without those that begin with another one. */
    private static List<String> outermostPrefixes(List<String> patterns) {
        List<String> prefixes = new ArrayList<>();
        for (String prefix : patterns.stream().map(KeySearch::prefix).sorted().toList()) {
            if (prefixes.isEmpty() || !prefix.startsWith(prefixes.get(prefixes.size() - 1))) {
                prefixes.add(prefix);
            }
        }
        return prefixes;
    }

    private void resumeAt(String cursor) {
        if (!cursor.matches("\\d+\\.\\d+\\.[1-9]\\d*\\.[01]")) {
            throw new IllegalArgumentException("not a cursor of a search");
        }
        String[] parts = cursor.split("\\.", -1);
        range = Integer.parseInt(parts[0]);
        scanCursor = parts[1];
        count = Math.min(MAX_COUNT, Integer.parseInt(parts[2]));
        hasFound = parts[3].equals("1");
    }

    /** Returns where the next request continues; empty if the search has ended. */
    String cursor() {
        return hasEnded() ? "" : range + "." + scanCursor + "." + count + "." + (hasFound ? 1 : 0);
    }

    long examined() {
        return examined;
    }

    /** Whether the search visits every key of the database. */
    boolean visitsAllKeys() {
        return ranges.stream().anyMatch(each -> prefix(each.match()).isEmpty());
    }

    private boolean hasEnded() {
        return range >= ranges.size() || (hasFound && isInFallback() && scanCursor.equals("0") && isFirstOfPattern());
    }

    private boolean isInFallback() {
        return filter.isLastAFallback()
                && ranges.get(range).pattern() == filter.patterns().size() - 1;
    }

    private boolean isFirstOfPattern() {
        return range == 0
                || ranges.get(range - 1).pattern() != ranges.get(range).pattern();
    }

    /** Scans until a page is full, the search has ended or the time is over, and returns the keys that match. */
    CompletionStage<List<byte[]>> run() {
        boolean isOver = scans > 0 && (scans == MAX_SCANS || System.nanoTime() - startNanos > MAX_NANOS);
        if (hasEnded() || found.size() >= ROWS || isOver) {
            return CompletableFuture.completedFuture(found);
        }
        scans++;
        byte[] match = ranges.get(range).match().getBytes(ISO_8859_1);
        return client.send("scan", scanCursor, "match", match, "count", count).thenCompose(reply -> {
            accept(KeyContentReader.elements(reply));
            return run();
        });
    }

    /** A scan can't resume within its reply. So a scan that has found too much is repeated with a smaller count. */
    private void accept(List<Result> reply) {
        List<byte[]> keys = matches(KeyContentReader.elements(reply.get(1)));
        if (keys.size() > 2 * ROWS && count > ROWS) {
            count = Math.max(ROWS, count / COUNT_FACTOR);
            return;
        }
        found.addAll(keys);
        hasFound |= !keys.isEmpty();
        scanCursor = reply.get(0).asString();
        if (scanCursor.equals("0")) {
            range++;
            count = ROWS;
        } else {
            examined += count;
            count = keys.size() < ROWS / 2 ? Math.min(MAX_COUNT, count * COUNT_FACTOR) : count;
        }
    }

    /** Keeps the keys that the user may read, and that no earlier pattern of the filter has found. */
    private List<byte[]> matches(List<Result> keys) {
        int pattern = ranges.get(range).pattern();
        Patterns wanted = new Patterns(filter.patterns().subList(pattern, pattern + 1));
        Patterns earlier = new Patterns(filter.patterns().subList(0, pattern));
        Patterns allowed = new Patterns(readable);
        return keys.stream()
                .map(KeyContentReader::bytes)
                .filter(key -> wanted.match(key) && allowed.match(key) && !earlier.match(key))
                .toList();
    }

    /** Matches as {@code SCAN} does, where a single star also matches the empty key. */
    private record Patterns(List<Glob> globs, boolean matchAll) {
        Patterns(List<String> patterns) {
            this(
                    patterns.stream()
                            .map(each -> new Glob(each.getBytes(ISO_8859_1)))
                            .toList(),
                    patterns.contains("*"));
        }

        boolean match(byte[] key) {
            return matchAll || globs.stream().anyMatch(glob -> glob.matches(key));
        }
    }
}

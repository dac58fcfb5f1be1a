package dev.huck.bench.load;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the garbage collection pauses that a JVM has logged with {@code -Xlog:gc} since a measurement began. */
final class GcLogReader {
    private static final Pattern PAUSE = Pattern.compile("Pause .* (\\d+\\.\\d+)ms$", Pattern.MULTILINE);

    private final Path file;
    private long begin;

    GcLogReader(Path file) {
        this.file = file;
    }

    void begin() throws IOException {
        begin = Files.size(file);
    }

    /** Returns the pauses logged since {@link #begin()} was called. */
    GcPauses pauses() throws IOException {
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
            byte[] since = new byte[(int) (log.length() - begin)];
            log.seek(begin);
            log.readFully(since);
            return pauses(new String(since, StandardCharsets.UTF_8));
        }
    }

    private static GcPauses pauses(String lines) {
        int count = 0;
        double total = 0;
        double longest = 0;
        Matcher pause = PAUSE.matcher(lines);
        while (pause.find()) {
            double millis = Double.parseDouble(pause.group(1));
            count++;
            total += millis;
            longest = Math.max(longest, millis);
        }
        return new GcPauses(count, total, longest);
    }
}

package dev.huck.log.tool;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Merges runs of lines by time, and keeps the order within each run. The runs wait in temporary files, as they may be long. */
final class LineMerger implements AutoCloseable {

    private final List<Path> files = new ArrayList<>();
    private final List<BufferedReader> readers = new ArrayList<>();

    /** The next line of a run. */
    private record Head(Instant time, String line, int run) {}

    /** Adds a run, whose lines the source passes to its argument. */
    void add(Consumer<BiConsumer<Instant, String>> source) throws IOException {
        Path file = Files.createTempFile("huck-log-", ".lines");
        file.toFile().deleteOnExit();
        files.add(file);
        try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file))) {
            source.accept((time, line) -> out.println(time + " " + line));
            if (out.checkError()) {
                throw new IOException(file + " can't be written");
            }
        }
        readers.add(Files.newBufferedReader(file));
    }

    void printTo(PrintWriter out) throws IOException {
        PriorityQueue<Head> heads =
                new PriorityQueue<>(Comparator.comparing(Head::time).thenComparingInt(Head::run));
        for (int run = 0; run < readers.size(); run++) {
            readInto(heads, run);
        }
        while (!heads.isEmpty()) {
            Head first = heads.remove();
            out.println(first.line());
            readInto(heads, first.run());
        }
    }

    private void readInto(PriorityQueue<Head> heads, int run) throws IOException {
        String line = readers.get(run).readLine();
        if (line != null) {
            int space = line.indexOf(' ');
            heads.add(new Head(Instant.parse(line.substring(0, space)), line.substring(space + 1), run));
        }
    }

    @Override
    public void close() throws IOException {
        for (BufferedReader reader : readers) {
            reader.close();
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}

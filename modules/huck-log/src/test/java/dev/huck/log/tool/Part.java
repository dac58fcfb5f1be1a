package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** What of a node's directory can be damaged, and where it is. */
enum Part {
    /** An entry that is committed, with others behind it. */
    ENTRY {
        @Override
        void harm(Path data, int node, Harm harm) throws IOException {
            harmWord(data, word("entry", node), harm);
        }
    },
    /** One of the last entries. */
    TAIL {
        @Override
        void harm(Path data, int node, Harm harm) throws IOException {
            harmWord(data, word("tail", node), harm);
        }
    },
    /** One copy of the file that says who the node is, and how it voted. */
    HARD_STATE {
        @Override
        void harm(Path data, int node, Harm harm) throws IOException {
            int copy = node % 2 * Harm.PAGE;
            change(data.resolve("node"), file -> harm.happenTo(file, copy, copy + 64));
        }
    },
    /** The newest snapshot. */
    SNAPSHOT {
        @Override
        void harm(Path data, int node, Harm harm) throws IOException {
            List<Path> snapshots = files(data.resolve("snapshots"), "");
            change(snapshots.get(snapshots.size() - 1), file -> {
                int from = file.length / 4 * node;
                harm.happenTo(file, from, from + 500);
            });
        }
    },
    /**
     * What leads to the entries: LMDB's inner pages, or what Chronicle writes at the beginning of its files. Nothing does in
     * segments, but a file says up to where they were synced.
     */
    INDEX {
        @Override
        void harm(Path data, int node, Harm harm) throws IOException {
            for (Path file : files(data.resolve("log"), ".mdb")) {
                change(file, bytes -> {
                    int found = 0;
                    for (int page = 0; page + Harm.PAGE <= bytes.length; page += Harm.PAGE) {
                        if (bytes[page + LMDB_FLAGS] == LMDB_BRANCH && bytes[page + LMDB_FLAGS + 1] == 0) {
                            harm.happenTo(bytes, page + LMDB_HEADER, page + Harm.PAGE);
                            found++;
                        }
                    }
                    assertTrue(found > 0 || !file.endsWith("data.mdb"), "there is no inner page yet");
                });
            }
            for (Path file : files(data.resolve("log"), ".cq4t", ".cq4", "last-sync")) {
                change(file, bytes -> harm.happenTo(bytes, Math.min(8, bytes.length), Math.min(500, bytes.length)));
            }
        }
    };

    private static final int LMDB_FLAGS = 10;
    private static final int LMDB_BRANCH = 1;
    private static final int LMDB_HEADER = 16;

    /** Longer than a page, so that a page of it is nobody else's. */
    private static final int WORD_BYTES = 3 * Harm.PAGE;

    /** Damages a part of a stopped node's directory; on each node another one. */
    abstract void harm(Path data, int node, Harm harm) throws IOException;

    /** A long word that is found again on disk. */
    static String word(String name, int node) {
        String mark = name + "-of-node-" + node + "-";
        return mark + "x".repeat(WORD_BYTES - mark.length());
    }

    /** Wherever a copy of it is. */
    private static void harmWord(Path data, String word, Harm harm) throws IOException {
        byte[] mark = word.substring(0, word.indexOf('x')).getBytes(StandardCharsets.US_ASCII);
        int[] found = {0};
        for (Path path : files(data.resolve("log"), "")) {
            change(path, file -> {
                for (int at = Directories.indexOf(file, mark, 0); at >= 0; ) {
                    harm.happenTo(file, at, at + WORD_BYTES);
                    found[0]++;
                    at = Directories.indexOf(file, mark, at + 1);
                }
            });
        }
        assertTrue(found[0] > 0, () -> word.substring(0, mark.length) + " is in no file");
    }

    private interface Change {
        void of(byte[] file);
    }

    private static void change(Path path, Change change) throws IOException {
        byte[] file = Files.readAllBytes(path);
        byte[] before = file.clone();
        change.of(file);
        if (!Arrays.equals(before, file)) {
            Files.write(path, file);
        }
    }

    /** The files below a folder whose names end in one of these, sorted. */
    private static List<Path> files(Path folder, String... ends) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> Stream.of(ends)
                            .anyMatch(end -> file.getFileName().toString().endsWith(end)))
                    .sorted()
                    .toList();
        }
    }
}

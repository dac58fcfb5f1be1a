package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The parts of a node's directory that tests corrupt, and how each part is located. */
enum CorruptionTarget {
    /** A committed entry in the middle of the log. */
    ENTRY {
        @Override
        void corrupt(Path data, int node, DiskCorruption harm) throws IOException {
            corruptWord(data, word("entry", node), harm);
        }
    },
    /** One of the log's last entries. */
    TAIL {
        @Override
        void corrupt(Path data, int node, DiskCorruption harm) throws IOException {
            corruptWord(data, word("tail", node), harm);
        }
    },
    /** One copy of the node's identity, term and vote in the node file. */
    HARD_STATE {
        @Override
        void corrupt(Path data, int node, DiskCorruption harm) throws IOException {
            int copy = node % 2 * DiskCorruption.PAGE;
            change(data.resolve("node"), file -> harm.applyTo(file, copy, copy + 64));
        }
    },
    /** The newest snapshot. */
    SNAPSHOT {
        @Override
        void corrupt(Path data, int node, DiskCorruption harm) throws IOException {
            List<Path> snapshots = files(data.resolve("snapshots"), "");
            change(snapshots.get(snapshots.size() - 1), file -> {
                int from = file.length / 4 * node;
                harm.applyTo(file, from, from + 500);
            });
        }
    },
    /** The store's metadata: LMDB's branch pages, Chronicle's file headers, or the sync marker of the segment store. */
    INDEX {
        @Override
        void corrupt(Path data, int node, DiskCorruption harm) throws IOException {
            for (Path file : files(data.resolve("log"), ".mdb")) {
                change(file, bytes -> {
                    int found = 0;
                    for (int page = 0; page + DiskCorruption.PAGE <= bytes.length; page += DiskCorruption.PAGE) {
                        if (bytes[page + LMDB_FLAGS] == LMDB_BRANCH && bytes[page + LMDB_FLAGS + 1] == 0) {
                            harm.applyTo(bytes, page + LMDB_HEADER, page + DiskCorruption.PAGE);
                            found++;
                        }
                    }
                    assertTrue(found > 0 || !file.endsWith("data.mdb"), "there is no inner page yet");
                });
            }
            for (Path file : files(data.resolve("log"), ".cq4t", ".cq4", "last-sync")) {
                change(file, bytes -> harm.applyTo(bytes, Math.min(8, bytes.length), Math.min(500, bytes.length)));
            }
        }
    };

    private static final int LMDB_FLAGS = 10;
    private static final int LMDB_BRANCH = 1;
    private static final int LMDB_HEADER = 16;

    /** A word spans several pages, so that corrupting one of its pages affects no other entry. */
    private static final int WORD_BYTES = 3 * DiskCorruption.PAGE;

    /** Corrupts this part of a stopped node's directory, at a different position for each node. */
    abstract void corrupt(Path data, int node, DiskCorruption harm) throws IOException;

    /** Returns a long word with a unique prefix, by which it can be found in the files. */
    static String word(String name, int node) {
        String mark = name + "-of-node-" + node + "-";
        return mark + "x".repeat(WORD_BYTES - mark.length());
    }

    /** Corrupts every copy of a word in the log's files. */
    private static void corruptWord(Path data, String word, DiskCorruption harm) throws IOException {
        byte[] mark = word.substring(0, word.indexOf('x')).getBytes(StandardCharsets.US_ASCII);
        int[] found = {0};
        for (Path path : files(data.resolve("log"), "")) {
            change(path, file -> {
                for (int at = NodeDirectoryFixtures.indexOf(file, mark, 0); at >= 0; ) {
                    harm.applyTo(file, at, at + WORD_BYTES);
                    found[0]++;
                    at = NodeDirectoryFixtures.indexOf(file, mark, at + 1);
                }
            });
        }
        assertTrue(found[0] > 0, () -> word.substring(0, mark.length) + " is in no file");
    }

    private interface FileEdit {
        void applyTo(byte[] file);
    }

    private static void change(Path path, FileEdit change) throws IOException {
        byte[] file = Files.readAllBytes(path);
        byte[] before = file.clone();
        change.applyTo(file);
        if (!Arrays.equals(before, file)) {
            Files.write(path, file);
        }
    }

    /** Returns the sorted files below a folder whose names have one of the given suffixes. */
    private static List<Path> files(Path folder, String... suffixes) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> Stream.of(suffixes)
                            .anyMatch(end -> file.getFileName().toString().endsWith(end)))
                    .sorted()
                    .toList();
        }
    }
}

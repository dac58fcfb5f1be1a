package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(180)
class TablesInSmallHeapTest {
    interface Notes {
        @Write
        void add(int count, int bytes);

        @Write
        int removeSome();

        @Write
        void addEndlessNote();

        @Read
        int size();
    }

    static final class State implements Notes {
        private final Table<Long, String> notes = Table.create();
        private long lastId;

        @Override
        public void add(int count, int bytes) {
            for (int i = 0; i < count; i++) {
                notes.put(++lastId, "x".repeat(bytes));
            }
        }

        @Override
        public int removeSome() {
            for (int i = 0; i < 10_000; i++) {
                notes.pollFirstEntry();
            }
            return notes.size();
        }

        @Override
        public void addEndlessNote() {
            notes.put(++lastId, "x".repeat(55_000_000).replace("x", "yyy"));
        }

        @Override
        public int size() {
            return notes.size();
        }
    }

    @Test
    void fullHeapRefusesGrowthAndRecovers(@TempDir Path folder) throws Exception {
        run(folder, "-XX:+ExitOnOutOfMemoryError", "fill");
    }

    @Test
    void writeWhoseOwnGarbageFillsTheHeapIsDropped(@TempDir Path folder) throws Exception {
        run(folder, "-XX:-ExitOnOutOfMemoryError", "garbage");
    }

    private static void run(Path folder, String flag, String scenario) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseG1GC",
                        flag,
                        "-cp",
                        System.getProperty("java.class.path")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""),
                        TablesInSmallHeapTest.class.getName(),
                        folder.resolve("data").toString(),
                        scenario)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws InterruptedException {
        if (arguments[1].equals("garbage")) {
            try (Node node = open(Path.of(arguments[0]))) {
                Notes notes = node.client().as(Notes.class);
                ServiceDriver.assertFails(RuntimeException.class, "dropped", notes::addEndlessNote);
                notes.add(1, 1);
                assertEquals(1, notes.size());
            }
            return;
        }
        int stored = fill(Path.of(arguments[0]));
        try (Node node = open(Path.of(arguments[0]))) {
            Notes notes = node.client().as(Notes.class);
            assertEquals(stored, notes.size());
            for (int left = stored; left > 0; ) {
                left = notes.removeSome();
            }
            while (!tryToAdd(notes)) {
                Thread.sleep(50);
            }
        }
    }

    private static Node open(Path folder) {
        return Node.open(folder, "127.0.0.1:0", () -> Machines.of(Notes.class, new State()));
    }

    private static int fill(Path folder) {
        try (Node node = open(folder)) {
            Notes notes = node.client().as(Notes.class);
            int stored = 0;
            while (tryToAdd(notes)) {
                stored += 100;
            }
            assertTrue(stored > 100_000, stored + " rows");
            assertEquals(stored, notes.size(), "the refused write is undone");
            return notes.removeSome();
        }
    }

    private static boolean tryToAdd(Notes notes) {
        try {
            notes.add(100, 200);
            return true;
        } catch (CommandException e) {
            assertEquals(RefusalException.FULL, e.getMessage());
            return false;
        }
    }
}

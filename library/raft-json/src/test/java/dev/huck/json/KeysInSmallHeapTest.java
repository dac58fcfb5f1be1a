package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
@Timeout(120)
class KeysInSmallHeapTest {
    /** The annotation puts the user in front of each key. */
    @KnowsCaller
    interface Reports {
        @Write
        byte[] create();
    }

    static final class EmptyReports implements Reports {
        @Override
        public byte[] create() {
            return new byte[100_000];
        }
    }

    static final class EmptyReportsOnDisk extends FileStore implements Reports {
        @Override
        public byte[] create() {
            return new byte[100_000];
        }
    }

    static final class WrapperWithOwnTable extends ForwardingMachine {
        WrapperWithOwnTable(Machine service) {
            super(service);
        }

        @Override
        public CommandTable commands() {
            return CommandTable.EMPTY;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk", "wrapped"})
    void keysAreRefusedBeforeTheyFillTheHeap(String kind, @TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseG1GC",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""),
                        KeysInSmallHeapTest.class.getName(),
                        folder.resolve("data").toString(),
                        kind)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        boolean isOnDisk = arguments[1].equals("disk");
        Supplier<Machine> machines = () -> {
            Machine service = Machines.of(Reports.class, isOnDisk ? new EmptyReportsOnDisk() : new EmptyReports());
            return arguments[1].equals("wrapped") ? new WrapperWithOwnTable(service) : service;
        };
        Options options = Options.builder()
                .directory(Path.of(arguments[0]))
                .address("127.0.0.1:0")
                .build();
        try (Node node = Node.open(options, machines);
                Client client = node.client()) {
            Reports reports = client.as(Reports.class);
            reports.create();
            Result result;
            int key = 0;
            do {
                result = client.send("huck.once", key++, "create")
                        .toCompletableFuture()
                        .join();
            } while (!(result instanceof Result.Error));
            assertTrue(
                    ((Result.Error) result).message().startsWith(isOnDisk ? "KEYSFULL " : "OOM "), result.toString());
            assertEquals(100_000, reports.create().length);
            client.send("raft", "snapshot", "now").toCompletableFuture().join().orThrow();
        }
    }
}

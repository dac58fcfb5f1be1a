package dev.huck.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ProgramResult;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A server of Debian's package {@code postgresql}, with a temporary directory and a free port. */
final class PostgresServer implements AutoCloseable {
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private final Path folder = Files.createTempDirectory("huck-postgres-");
    private final int port = Ports.free();

    PostgresServer() throws IOException {
        if (IS_ROOT) {
            Files.setOwner(
                    folder,
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
        run("initdb", "--no-sync", "--auth=trust", "--username=ledger");
        run("pg_ctl", "-l", "log", "-o", "-F -h 127.0.0.1 -k '' -p " + port, "start");
    }

    static Optional<Path> programs() throws IOException {
        if (!Files.isDirectory(VERSIONS)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder());
        }
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=ledger";
    }

    private void run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", "postgres", "--") : List.of());
        command.addAll(List.of(programs().orElseThrow().resolve(program).toString(), "-D", "data"));
        command.addAll(List.of(arguments));
        try {
            ProgramResult result = ProgramResult.of(folder, command);
            assertEquals(0, result.code(), result.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        run("pg_ctl", "-m", "immediate", "stop");
        FileSystemUtils.deleteRecursively(folder);
    }
}

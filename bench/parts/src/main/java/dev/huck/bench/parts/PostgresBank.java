package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Accounts in PostgreSQL, with two standbys of which one must have each commit on its disk, as a majority of three nodes has. */
final class PostgresBank implements AutoCloseable {
    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    @SuppressWarnings("InlineFormatString")
    private static final String SCHEMA = """
            CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL CHECK (balance >= 0), owner text, note text)
                WITH (fillfactor = 90);
            INSERT INTO accounts SELECT id, %d, 'owner' || id, repeat('n', 80) FROM generate_series(0, %d - 1) id;
            CREATE INDEX ON accounts (owner);
            CREATE FUNCTION transfer(payer int, payee int, amount bigint) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
                UPDATE accounts SET balance = balance - amount WHERE id = payer;
                UPDATE accounts SET balance = balance + amount WHERE id = payee;
            END $$;
            """;

    @SuppressWarnings("InlineFormatString")
    private static final String SCRIPT = """
            \\set payer random(0, %1$d - 1)
            \\set payee random(0, %1$d - 1)
            SELECT transfer(:payer, :payee, 1);
            """;

    private final Path programs;
    private final ScratchFolder scratch = new ScratchFolder(Files.createTempDirectory("huck-postgres-"));
    private final Path folder = scratch.folder();
    private final String port = String.valueOf(ServiceCluster.freePort());
    private final List<String> servers = new ArrayList<>();

    PostgresBank(Path programs) throws IOException {
        this.programs = programs.toAbsolutePath();
    }

    void start(int accounts, long balance) throws IOException {
        if (IS_ROOT) {
            Files.setOwner(
                    folder,
                    folder.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
        run("initdb", "-D", "primary", "--auth=trust", "--username=postgres");
        Files.writeString(
                folder.resolve("primary/postgresql.conf"),
                "listen_addresses = '127.0.0.1'\nunix_socket_directories = ''\nshared_buffers = 512MB\nmax_wal_size = 4GB\n",
                StandardOpenOption.APPEND);
        startServer("primary", port);
        sql(SCHEMA.formatted(balance, accounts));
        sql("VACUUM ANALYZE");
        for (String standby : List.of("first", "second")) {
            call("pg_basebackup", "-D", standby, "--write-recovery-conf", "--checkpoint=fast");
            startServer(standby, String.valueOf(ServiceCluster.freePort()));
        }
        sql("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'");
        sql("SELECT pg_reload_conf()");
        Files.writeString(folder.resolve("transfer.sql"), SCRIPT.formatted(accounts));
    }

    /** Runs transfers, and returns their number in a second. */
    double rate(int clients, int seconds) throws IOException {
        String report =
                call("pgbench", "-n", "-M", "prepared", "-f", "transfer.sql", "-j2", "-c" + clients, "-T" + seconds);
        Matcher rate = Pattern.compile("tps = ([0-9.]+)").matcher(report);
        if (!rate.find()
                || !sql("SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'")
                        .equals("2")) {
            throw new IOException("pgbench has no rate, or a standby was not synchronous: " + report);
        }
        return Double.parseDouble(rate.group(1));
    }

    private void startServer(String name, String serverPort) throws IOException {
        run("pg_ctl", "-D", name, "-l", name + ".log", "-o", "-p " + serverPort, "start");
        servers.add(name);
    }

    private String sql(String statements) throws IOException {
        return call("psql", "-At", "-c", statements).strip();
    }

    private String call(String program, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of("-h", "127.0.0.1", "-p", port, "-U", "postgres"));
        all.addAll(List.of(arguments));
        return run(program, all.toArray(String[]::new));
    }

    private String run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(IS_ROOT ? List.of("runuser", "-u", "postgres", "--") : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException(program + " has failed: " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(program);
        }
        return output;
    }

    @Override
    public void close() throws IOException {
        for (String server : servers) {
            run("pg_ctl", "-D", server, "-m", "immediate", "stop");
        }
        scratch.close();
    }
}

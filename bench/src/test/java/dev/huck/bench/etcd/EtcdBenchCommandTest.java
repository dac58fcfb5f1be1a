package dev.huck.bench.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.huck.bench.cluster.BenchmarkHost;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Checks that the etcd benchmark completes, without checking its speed. */
class EtcdBenchCommandTest {
    private final StringWriter said = new StringWriter();
    private final PrintWriter out = new PrintWriter(said);
    private final CommandLine line =
            new CommandLine(new EtcdBenchCommand()).setOut(out).setErr(out);

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void etcdAndCoordinatorAreMeasuredWithEachLoad() {
        Path home = Path.of("..").toAbsolutePath().normalize();
        assumeTrue(Files.isDirectory(home.resolve("apps/coordination/target/app/lib")), "no packaged coordinator");
        assumeTrue(
                !BenchmarkHost.firstOutputLine("etcd", "--version").equals(BenchmarkHost.UNKNOWN),
                "no etcd on the PATH");
        int code = line.execute(
                "--rounds=1",
                "--seconds=0.5",
                "--settling=5",
                "--dir=" + folder,
                "--program=" + home.resolve("bin/coordinator"));
        assertEquals(0, code, said::toString);
        assertTrue(said.toString().contains("| 1000 clients, all members | coordinator, HTTP |"), said::toString);
    }

    @Test
    void benchmarkReportsMissingEtcdExecutable() {
        assertEquals(1, line.execute("--etcd=" + folder.resolve("etcd")));
        assertTrue(said.toString().contains("there is no etcd at " + folder.resolve("etcd")), said::toString);
    }
}

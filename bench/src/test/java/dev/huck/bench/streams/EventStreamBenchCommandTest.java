package dev.huck.bench.streams;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Checks that the event stream benchmark completes, without checking its speed. */
class EventStreamBenchCommandTest {
    @TempDir
    private Path folder;

    private static String[] concat(String[] some, String... more) {
        return Stream.concat(Stream.of(some), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    @Tag("long")
    void allEventStreamsReceiveAllChanges() {
        Path home = Path.of("..").toAbsolutePath().normalize();
        assumeTrue(Files.isDirectory(home.resolve("apps/coordination/target/app/lib")), "no packaged coordinator");
        StringWriter said = new StringWriter();
        CommandLine line = new CommandLine(new EventStreamBenchCommand()).setOut(new PrintWriter(said));
        String data = folder.resolve("run").toString();
        String program = home.resolve("bin/coordinator").toString();
        String[] arguments = "--streams 50 --silent 2 --changes 5 --idle 1 --dir".split(" ");
        assertEquals(0, line.execute(concat(arguments, data, "--program", program)));
        assertTrue(said.toString().contains("a change reaches all within "), said::toString);
    }
}

package dev.huck.skipped;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTestsTest {
    @TempDir
    Path project;

    @Test
    void listsDisabledTestsFailedAssumptionsAndSkippedLinesOfThisBuild() throws IOException {
        Path reports = Files.createDirectories(project.resolve("examples/guide/target/failsafe-reports"));
        Files.writeString(reports.resolve("TEST-a.FirstIT.xml"), """
                <testsuite>
                  <testcase classname="a.FirstIT" name="passes"/>
                  <testcase classname="a.FirstIT" name="disabled"><skipped message="needs &quot;root&quot;"/></testcase>
                  <testcase classname="a.FirstIT" name="assumes"><skipped type="x"><![CDATA[a.Aborted: Assumption failed: no tclsh
                    at a.FirstIT.assumes]]></skipped></testcase>
                </testsuite>
                """);
        Files.writeString(reports.resolve("a.FirstIT-output.txt"), "starting\nSKIPPED partitions: no iproute2\n");

        assertEquals(
                List.of(
                        "SKIPPED FirstIT: needs \"root\"",
                        "SKIPPED FirstIT: no tclsh",
                        "SKIPPED partitions: no iproute2"),
                List.copyOf(SkippedTests.find(project, Instant.EPOCH)));
        assertEquals(List.of(), List.copyOf(SkippedTests.find(project, Instant.MAX)));
    }
}

package dev.huck.coverage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class CoverageReportTest {
    @TempDir
    Path folder;

    @Test
    void branchesAreListedUnlessTheirLineAndCountAreExplained() throws IOException {
        String report = """
                <!DOCTYPE report PUBLIC "-//JACOCO//DTD Report 1.1//EN" "report.dtd">
                <report><package name="a/log"><sourcefile name="Log.java">
                <line nr="1" mb="1" cb="1"/><line nr="2" mb="2" cb="2"/><line nr="3" mb="0" cb="2"/>
                </sourcefile></package></report>
                """;
        String explanations = """
                # A comment.
                Log.java 1 of 2: first
                    The reason.
                Log.java 1 of 4: second
                    One branch too few.
                Other.java 1 of 2: not measured
                """;
        assertEquals(
                List.of(
                        "Log.java:2 2 of 4: second",
                        "explained, but not missed: Log.java 1 of 4: second",
                        "log: 5 of 8 (62.5 %); of the other 3, 1 are explained"),
                lines(report, explanations));
    }

    @Test
    void oneExplanationCoversOneMutant() throws IOException {
        String mutant = """
                <mutation detected="%s"><sourceFile>Log.java</sourceFile><mutatedClass>a.log.Log$Entry</mutatedClass>
                <lineNumber>3</lineNumber><mutator>org.pitest.MathMutator</mutator></mutation>
                """;
        String report = "<mutations>" + mutant.formatted(false).repeat(2) + mutant.formatted(true) + "</mutations>";
        assertEquals(
                List.of("Log.java:3 Math: third", "log: 1 of 3 (33.3 %); of the other 2, 1 are explained"),
                lines(report, "Log.java Math: third\n"));
    }

    private List<String> lines(String report, String explanations) throws IOException {
        Files.writeString(
                Files.createDirectories(folder.resolve("a/log")).resolve("Log.java"), "  first\n  second\n  third\n");
        Path explained = Files.createDirectory(folder.resolve("explained"));
        Files.writeString(explained.resolve("log.txt"), explanations);
        return CoverageReport.lines(
                Measurement.read(Files.writeString(folder.resolve("report.xml"), report)),
                folder,
                "a",
                CoverageReport.explainedMisses(explained));
    }
}

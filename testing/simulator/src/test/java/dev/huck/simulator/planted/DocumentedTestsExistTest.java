package dev.huck.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the tests and planted bugs named in the tables of {@code tables/test-coverage.md} and
 * {@code tables/known-raft-failures.md} exist, and the tests named in {@code failed-runs.txt}.
 */
class DocumentedTestsExistTest {
    private static final Path PROJECT = Path.of(System.getProperty("huck.home"));
    private static final String FAILED_RUNS =
            "testing/simulator/src/test/resources/dev/huck/simulator/cli/failed-runs.txt";
    private static final Pattern TEST = Pattern.compile("`(\\w+)\\.(\\w+)`");
    private static final Pattern PLANTED = Pattern.compile("planted `([\\w-]+)`");
    private static final Pattern ANNOTATED = Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");

    private static final String GUARANTEES = "Guarantees";
    private static final String DAMAGE = "Damage that can't be repaired";
    private static final String CRASHES = "Snapshots after a crash";
    private static final String FAILURES = "Known failures of other systems";

    private static String pageOf(String section) {
        return switch (section) {
            case FAILURES -> "testing/simulator/tables/known-raft-failures.md";
            default -> "testing/simulator/tables/test-coverage.md";
        };
    }

    /** Returns the last column of each row of a section's table. */
    private static List<String> rows(String section) throws IOException {
        String page = Files.readString(PROJECT.resolve(pageOf(section)));
        int start = page.indexOf("\n## " + section + "\n");
        assertTrue(start >= 0, "the table is gone");
        int end = page.indexOf("\n## ", start + 1);
        return page.substring(start, end < 0 ? page.length() : end)
                .lines()
                .filter(line -> line.startsWith("| ") && !line.matches("\\| (system|guarantee|damage|left behind) .*"))
                .map(line -> line.split("\\|")[3])
                .toList();
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(PROJECT, 2)) {
            for (Path module : modules.map(path -> path.resolve("src")).toList()) {
                if (Files.isDirectory(module) && Files.exists(module.resolveSibling("pom.xml"))) {
                    try (Stream<Path> files = Files.walk(module)) {
                        files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                    }
                }
            }
        }
        return sources;
    }

    /** Returns whether a class of this name has a JUnit test method of that name. */
    private static boolean isTest(List<Path> sources, String type, String method) {
        return sources.stream().filter(file -> file.endsWith(type + ".java")).anyMatch(file -> isTestIn(file, method));
    }

    private static boolean isTestIn(Path file, String method) {
        try {
            String source = Files.readString(file);
            Matcher declared = Pattern.compile("\\bvoid " + method + "\\(").matcher(source);
            if (!declared.find()) {
                return false;
            }
            String before = source.substring(0, declared.start());
            return ANNOTATED
                    .matcher(before.substring(before.lastIndexOf("\n\n") + 1))
                    .find();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {GUARANTEES, DAMAGE, CRASHES, FAILURES})
    void testsAndPlantedBugsNamedInDocumentationExist(String section) throws IOException {
        List<Path> sources = sources();
        List<String> missing = new ArrayList<>();
        for (String row : rows(section)) {
            Matcher test = TEST.matcher(row);
            if (!test.find()
                    && !(section.equals(GUARANTEES) && PLANTED.matcher(row).find())) {
                missing.add("no test in" + row);
            }
            for (test.reset(); test.find(); ) {
                if (!isTest(sources, test.group(1), test.group(2))) {
                    missing.add(test.group());
                }
            }
            for (Matcher bug = PLANTED.matcher(row); bug.find(); ) {
                if (!Files.exists(Path.of("src/planted", bug.group(1) + ".txt"))) {
                    missing.add(bug.group());
                }
            }
        }
        assertEquals(List.of(), missing);
    }

    @Test
    void testsThatReplaceRecordedRunsExist() throws IOException {
        List<Path> sources = sources();
        Matcher test = TEST.matcher(Files.readString(PROJECT.resolve(FAILED_RUNS)));
        assertTrue(test.find(), "the list is gone");
        do {
            assertTrue(isTest(sources, test.group(1), test.group(2)), test.group());
        } while (test.find());
    }

    @Test
    void missingTestIsDetected() throws IOException {
        assertTrue(rows(FAILURES).size() >= 30, () -> "the table is short");
        assertTrue(rows(CRASHES).size() >= 10, () -> "the table is short");
        assertTrue(rows(GUARANTEES).size() >= 25, () -> "the table is short");
        assertTrue(isTest(sources(), "DocumentedTestsExistTest", "missingTestIsDetected"));
        assertTrue(!isTest(sources(), "DocumentedTestsExistTest", "isTestIn"));
        assertTrue(!isTest(sources(), "NoSuchTest", "missingTestIsDetected"));
    }
}

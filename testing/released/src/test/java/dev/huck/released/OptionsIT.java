package dev.huck.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.RepositoryPaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that scripts written for a released program can call the current program, by comparing {@code --help} with the
 * released text.
 */
class OptionsIT {
    /** These programs need a build with {@code -Ppeers}. */
    private static final List<String> WITH_PEERS = List.of("huck-bench_peers", "huck-bench_report");

    /** Matches an option in picocli's option list, or in a shell script's list of examples. */
    private static final Pattern OPTION =
            Pattern.compile("(?m)^(?: {6}| {2}(-\\w), | {2}bin/\\S+ )(--(?:\\[no-])?[\\w-]+)(\\[=|=)?");

    private static final Pattern SYNOPSIS = Pattern.compile("(?m)^Usage: (.*(?:\\n {7,}.*)*)");
    private static final Pattern INNERMOST_BRACKETS = Pattern.compile("\\[[^\\[\\]]*](\\.\\.\\.)?");

    @TempDir
    Path folder;

    /** Returns the names of the help files: a program and its subcommand, joined by an underscore. */
    static Stream<String> programs() {
        return RecordedReleaseFiles.having("help").stream()
                .flatMap(release -> release.files("help").stream())
                .map(RecordedReleaseFiles::baseName)
                .filter(name -> !WITH_PEERS.contains(name))
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("programs")
    @Tag("ci")
    void programKeepsReleasedOptionsAndRequiresNoNewOnes(String program) throws Exception {
        String current = currentHelp(program);
        for (RecordedReleaseFiles release : RecordedReleaseFiles.all()) {
            if (release.has("help/" + program + ".txt")) {
                String released = String.join("\n", release.lines("help/" + program + ".txt"));
                Set<String> missing = options(released);
                assertFalse(missing.isEmpty(), "no option was found in the help of " + release);
                missing.removeAll(options(current));
                assertEquals(Set.of(), missing, "options of " + release + " are gone or have changed");
                assertTrue(
                        required(released).containsAll(required(current)),
                        release + " required " + required(released) + ", and now it is " + required(current));
            }
        }
    }

    @ParameterizedTest
    @FieldSource("WITH_PEERS")
    @Tag("long")
    void benchmarkOfOtherLibrariesKeepsReleasedOptions(String program) throws Exception {
        programKeepsReleasedOptionsAndRequiresNoNewOnes(program);
    }

    private String currentHelp(String program) throws Exception {
        List<Object> words = new ArrayList<>(List.of(program.split("_")));
        words.set(0, RepositoryPaths.bin((String) words.get(0)));
        words.add("--help");
        Map<String, String> variables = Map.of();
        if (program.startsWith("huck-server_")) {
            Path jars = Files.createDirectory(folder.resolve("jars"));
            try (Stream<Path> built = Files.list(RepositoryPaths.resolve("examples/timeseries/target/app/lib"))) {
                Path jar = built.filter(each -> each.toString().contains("example-timeseries"))
                        .findFirst()
                        .orElseThrow();
                Files.copy(jar, jars.resolve("machine.jar"));
            }
            variables = Map.of("HUCK_JARS", jars.toString());
        }
        return new BackgroundProgram(folder, variables, words.toArray()).assertExits(0, "--");
    }

    /**
     * Returns each long option with a marker for whether it takes a value, and each short option with its long form.
     */
    private static Set<String> options(String help) {
        Set<String> options = new TreeSet<>();
        for (Matcher option = OPTION.matcher(help); option.find(); ) {
            options.add(option.group(2) + (option.group(3) == null ? "" : option.group(3)));
            if (option.group(1) != null) {
                options.add(option.group(1) + " for " + option.group(2));
            }
        }
        return options;
    }

    /** Returns the words of the synopsis that are outside brackets, which are the required arguments. */
    private static List<String> required(String help) {
        Matcher synopsis = SYNOPSIS.matcher(help);
        String words = synopsis.find() ? synopsis.group(1) : "";
        while (INNERMOST_BRACKETS.matcher(words).find()) {
            words = INNERMOST_BRACKETS.matcher(words).replaceAll("");
        }
        // An argument that may be repeated is still required only once.
        return List.of(words.replace("...", "").strip().split("\\s+"));
    }
}

package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that the options of every released {@code bin/clone} still work, so that existing scripts and systemd units
 * do.
 */
@Tag("ci")
class CommandLineCompatibilityTest {
    private static final HuckServer SERVER = HuckServer.of("test", EmptyMachine::new);

    /** Matches an option's line in the help: an optional short name, the long name, and the value's placeholder. */
    private static final Pattern OPTION = Pattern.compile("^  (?:-(\\w), |    )--([a-z-]+)(\\[?=\\S+)?(?: .*)?");

    private record ReleasedOption(String letter, String name, boolean hasValue) {
        String variable() {
            return "HUCK_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
        }
    }

    private static List<ReleasedOption> released() throws IOException {
        List<ReleasedOption> options = new ArrayList<>();
        for (String line : releasedHelp()) {
            Matcher option = OPTION.matcher(line);
            // Skip actions such as --help, which are not settings, and --config, which would be read as a file.
            if (option.matches() && option.group(3) != null && !option.group(2).equals("config")) {
                options.add(new ReleasedOption(
                        option.group(1), option.group(2), option.group(3).startsWith("=")));
            }
        }
        assertTrue(options.size() >= 39, "the help is not understood: " + options);
        return options;
    }

    /** Returns the help lines of every release. */
    private static List<String> releasedHelp() throws IOException {
        List<String> lines = new ArrayList<>();
        try (DirectoryStream<Path> releases = Files.newDirectoryStream(Path.of("../../testing/released"))) {
            for (Path release : releases) {
                Path help = release.resolve("help/clone.txt");
                if (Files.exists(help)) {
                    lines.addAll(Files.readAllLines(help));
                }
            }
        }
        return lines;
    }

    private static List<SettingValue> given(ServerSettings arguments) {
        return Arrays.stream(Setting.values())
                .map(arguments::given)
                .filter(Objects::nonNull)
                .toList();
    }

    @Test
    void everyReleasedOptionIsAcceptedInEachOfItsSpellings() throws IOException {
        for (ReleasedOption option : released()) {
            List<String> spellings = new ArrayList<>(List.of("--" + option.name(), "-" + option.name()));
            if (option.letter() != null) {
                spellings.add("-" + option.letter());
            }
            for (String spelling : spellings) {
                String[] line = option.hasValue() ? new String[] {spelling, "x"} : new String[] {spelling};
                List<SettingValue> given = given(new ServerSettings(SERVER, line, Map.of()));
                assertEquals(1, given.size(), spelling);
                assertEquals(option.hasValue() ? "x" : "true", given.get(0).value(), spelling);
            }
        }
    }

    @Test
    void everyReleasedEnvironmentVariableIsRead() throws IOException {
        for (ReleasedOption option : released()) {
            List<SettingValue> given = given(new ServerSettings(SERVER, new String[0], Map.of(option.variable(), "x")));
            assertEquals(1, given.size(), option.variable());
            assertEquals("x", given.get(0).value(), option.variable());
        }
    }

    @Test
    void helpAndVersionOptionsStillWork() {
        for (String help : List.of("-h", "--help", "-help")) {
            assertTrue(new ServerSettings(SERVER, new String[] {help}, Map.of()).isHelp());
        }
        for (String version : List.of("-v", "--version", "-version")) {
            assertTrue(new ServerSettings(SERVER, new String[] {version}, Map.of()).isVersion());
        }
    }
}

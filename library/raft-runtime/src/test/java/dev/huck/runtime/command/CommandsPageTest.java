package dev.huck.runtime.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.runtime.testing.CommandProcessingFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Generates the tables of docs/reference/commands.md from the node's commands; {@code -Dhuck.tables=write} updates the
 * page. A comment before each table lists the beginnings of its commands' names.
 */
final class CommandsPageTest {
    private static final Path PAGE = Path.of(System.getProperty("huck.home"), "docs/reference/commands.md");
    private static final Pattern TABLE = Pattern.compile("(<!-- commands: (.*) -->\n\n)(?:\\|.*\n)+");

    @Test
    void pageDescribesEveryRaftCommandAsTheNodeDoes() throws IOException {
        List<CommandSpec> unlisted = new ArrayList<>(raftCommands());
        String page = Files.readString(PAGE);
        String generated = TABLE.matcher(page)
                .replaceAll(match -> Matcher.quoteReplacement(match.group(1) + takeTable(match.group(2), unlisted)));
        assertEquals(
                List.of(), unlisted.stream().map(CommandSpec::name).toList(), "name these in a comment of " + PAGE);
        if ("write".equals(System.getProperty("huck.tables"))) {
            Files.writeString(PAGE, generated);
        } else {
            assertEquals(generated, page, PAGE + " is out of date; -Dhuck.tables=write updates it");
        }
    }

    /** Returns the commands that begin with RAFT, without HELP and without those that only contain subcommands. */
    private static List<CommandSpec> raftCommands() throws IOException {
        CommandProcessingFixture node = new CommandProcessingFixture();
        List<String> names = Pattern.compile("raft[\\w|-]*")
                .matcher(node.connect().send("COMMAND LIST").received())
                .results()
                .map(MatchResult::group)
                .toList();
        return names.stream()
                .filter(name -> !name.endsWith("|help") && !names.contains(name + "|help"))
                .map(name -> name.split("\\|"))
                .map(words -> Command.of(words[0], Arrays.stream(words).skip(1).toArray()))
                .map(command ->
                        Objects.requireNonNull(node.builtIns.lookUp(command).spec()))
                .toList();
    }

    /** Returns the table of the commands that begin with one of the prefixes, and removes them from the list. */
    private static String takeTable(String prefixes, List<CommandSpec> unlisted) {
        StringBuilder table = new StringBuilder("| command | what it does | admin |\n|---|---|---|\n");
        for (String prefix : prefixes.split(" ", -1)) {
            List<CommandSpec> commands = unlisted.stream()
                    .filter(spec -> spec.name().startsWith(prefix))
                    .toList();
            assertFalse(commands.isEmpty(), "no command begins with " + prefix);
            commands.forEach(spec -> table.append(row(spec)));
            unlisted.removeAll(commands);
        }
        return table.toString();
    }

    private static String row(CommandSpec spec) {
        String syntax =
                spec.name().replace('|', ' ').toUpperCase(Locale.ROOT) + " " + String.join(" ", spec.arguments());
        return "| `%s` | %s | %s |\n"
                .formatted(
                        syntax.strip().replace("|", "\\|"),
                        spec.summary().replaceAll("--[a-z-]+|[A-Z]{2,}( [A-Z]{2,})*", "`$0`"),
                        spec.allCategories().contains("@admin") ? "yes" : "no");
    }
}

package dev.huck.raft.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Generates the text of {@code HELP} subcommands, in Redis's layout. */
final class CommandHelp {
    /** Matches a placeholder for a value; capitalized words are literal tokens. */
    private static final Pattern VALUE = Pattern.compile("(?<![\\w:-])[a-z][\\w:-]*");

    /** The maximum width of a description line, in characters. */
    private static final int WIDTH = 76;

    private CommandHelp() {}

    /**
     * Creates the declaration of a command's {@code HELP} subcommand.
     *
     * @param sibling another subcommand, whose group and categories {@code HELP} inherits
     */
    static CommandSpec spec(CommandSpec command, CommandSpec sibling) {
        return CommandSpec.of(command.name() + "|help", Arity.arity(words(command.name())), "loading", "stale")
                .help("Prints this help.")
                .group(sibling.group())
                .categories(sibling.categories().toArray(String[]::new));
    }

    static List<String> lines(CommandSpec command, List<CommandSpec> subcommands) {
        List<String> lines = new ArrayList<>();
        lines.add(command.name().toUpperCase(Locale.ROOT).replace('|', ' ')
                + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
        if (command.arity().accepts(words(command.name()) - 1)) {
            lines.add("(no subcommand)");
            addWrapped(command.summary(), lines);
        }
        for (CommandSpec subcommand : subcommands) {
            lines.add(usage(subcommand));
            addWrapped(subcommand.summary(), lines);
        }
        return lines;
    }

    private static void addWrapped(String text, List<String> lines) {
        String rest = text;
        while (rest.length() > WIDTH && rest.lastIndexOf(' ', WIDTH) > 0) {
            int end = rest.lastIndexOf(' ', WIDTH);
            lines.add("    " + rest.substring(0, end));
            rest = rest.substring(end + 1);
        }
        lines.add("    " + rest);
    }

    /** Formats a subcommand's usage line, such as {@code SETNAME <name>}. */
    private static String usage(CommandSpec spec) {
        StringBuilder usage = new StringBuilder(
                spec.name().substring(spec.name().lastIndexOf('|') + 1).toUpperCase(Locale.ROOT));
        for (String argument : spec.arguments()) {
            usage.append(' ').append(VALUE.matcher(argument).replaceAll("<$0>"));
        }
        return usage.toString();
    }

    private static int words(String name) {
        return name.split("\\|", -1).length;
    }
}

package dev.huck.raft.api;

import dev.huck.raft.api.command.CommandArgument;
import dev.huck.raft.api.command.CommandArgument.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Parses argument descriptions such as {@code key value [NX|XX] [EX seconds|PX milliseconds]}. Capitalized words are
 * literal tokens, others are placeholders for values, and dots repeat what precedes them.
 */
final class CommandSyntaxParser {
    private static final Set<String> OPERATORS = Set.of("[", "]", "|", "...");

    private final String[] parts;
    private int next;

    private CommandSyntaxParser(String text) {
        this.parts = text.replaceAll("\\[|]|\\||\\.\\.\\.", " $0 ").strip().split("\\s+");
    }

    /** Parses a description. Text that does not follow the syntax is taken as the name of a single argument. */
    static List<CommandArgument> parse(String text) {
        CommandSyntaxParser parser = new CommandSyntaxParser(text);
        List<CommandArgument> arguments = parser.choice();
        return parser.next == parser.parts.length ? arguments : List.of(value(text));
    }

    /** Parses up to a closing bracket or the end. Alternatives become one argument. */
    private List<CommandArgument> choice() {
        List<CommandArgument> first = sequence();
        if (!at("|")) {
            return first;
        }
        List<CommandArgument> choices = new ArrayList<>(List.of(join(first, "")));
        while (at("|")) {
            next++;
            choices.add(join(sequence(), ""));
        }
        return List.of(compound(Kind.ONE_OF, choices, ""));
    }

    private List<CommandArgument> sequence() {
        List<CommandArgument> found = new ArrayList<>();
        while (next < parts.length && !at("|") && !at("]")) {
            if (at("[")) {
                next++;
                found.add(with(join(choice(), ""), true, false));
                next++;
            } else if (at("...")) {
                next++;
                CommandArgument last = found.isEmpty() ? value("") : found.remove(found.size() - 1);
                found.add(with(last, false, true));
            } else if (isToken()) {
                String token = parts[next++];
                found.add(join(values(), token));
            } else {
                found.addAll(values());
            }
        }
        return found;
    }

    /** Parses consecutive value placeholders; if dots follow, the values become one repeated argument. */
    private List<CommandArgument> values() {
        List<CommandArgument> values = new ArrayList<>();
        while (next < parts.length && !isToken() && !OPERATORS.contains(parts[next])) {
            values.add(value(parts[next++]));
        }
        if (values.isEmpty() || !at("...")) {
            return values;
        }
        next++;
        return List.of(with(join(values, ""), false, true));
    }

    private boolean isToken() {
        return !parts[next].isEmpty() && Character.isUpperCase(parts[next].charAt(0));
    }

    private boolean at(String part) {
        return next < parts.length && parts[next].equals(part);
    }

    private static CommandArgument value(String name) {
        return new CommandArgument(name, Kind.STRING, "", false, false, List.of());
    }

    private static CommandArgument join(List<CommandArgument> some, String token) {
        if (some.isEmpty()) {
            return new CommandArgument(token.toLowerCase(Locale.ROOT), Kind.TOKEN, token, false, false, List.of());
        }
        CommandArgument only = some.get(0);
        if (some.size() > 1 || !(token.isEmpty() || only.token().isEmpty())) {
            return compound(Kind.BLOCK, some, token);
        }
        String word = token.isEmpty() ? only.token() : token;
        return new CommandArgument(only.name(), only.kind(), word, only.optional(), only.multiple(), only.parts());
    }

    private static CommandArgument compound(Kind kind, List<CommandArgument> parts, String token) {
        String name = parts.stream().map(CommandArgument::name).collect(Collectors.joining("_"));
        return new CommandArgument(name, kind, token, false, false, parts);
    }

    private static CommandArgument with(CommandArgument argument, boolean optional, boolean multiple) {
        return new CommandArgument(
                argument.name(),
                argument.kind(),
                argument.token(),
                optional || argument.optional(),
                multiple || argument.multiple(),
                argument.parts());
    }
}

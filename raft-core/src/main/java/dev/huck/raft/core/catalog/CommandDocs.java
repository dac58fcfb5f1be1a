package dev.huck.raft.core.catalog;

import dev.huck.raft.api.CommandArgument;
import dev.huck.raft.api.CommandArgument.Kind;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the reply to {@code COMMAND DOCS}: help texts, from which {@code redis-cli} also takes its hints. */
public final class CommandDocs {
    private static final String SINCE = "1.0.0";
    /**
     * Stands for the position of an argument that follows an optional or repeated argument, and so has no fixed
     * position.
     */
    private static final int ANYWHERE = 0;

    private final CommandSpec spec;
    private final Reply reply;

    private CommandDocs(CommandSpec spec, Reply reply) {
        this.spec = spec;
        this.reply = reply;
    }

    /** Writes the documentation of the given commands; null elements stand for unknown commands and are skipped. */
    public static void write(Collection<? extends @Nullable CommandSpec> commands, Catalog all, Reply reply) {
        List<? extends CommandSpec> known =
                commands.stream().filter(Objects::nonNull).toList();
        reply.map(known.size());
        for (CommandSpec command : known) {
            reply.text(command.name());
            new CommandDocs(command, reply).write(all);
        }
    }

    private void write(Catalog all) {
        List<CommandSpec> subcommands = all.subcommands(spec);
        List<CommandArgument> arguments = subcommands.isEmpty() ? spec.syntax() : List.of();
        reply.map(3 + (arguments.isEmpty() ? 0 : 1) + (subcommands.isEmpty() ? 0 : 1));
        line("summary", spec.summary());
        line("since", SINCE);
        line("group", spec.group());
        if (!arguments.isEmpty()) {
            arguments(arguments, spec.name().split("\\|").length, false);
        }
        if (!subcommands.isEmpty()) {
            reply.text("subcommands");
            write(subcommands, all, reply);
        }
    }

    /** Writes a list of arguments, and returns the position after the last argument. */
    private int arguments(List<CommandArgument> arguments, int place, boolean choice) {
        reply.text("arguments");
        reply.array(arguments.size());
        int next = place;
        for (CommandArgument argument : arguments) {
            next = argument(argument, choice ? place : next);
        }
        return choice ? ANYWHERE : next;
    }

    private int argument(CommandArgument argument, int place) {
        boolean token = !argument.token().isEmpty();
        int key = token || argument.kind() != Kind.STRING ? -1 : keySpecAt(place);
        List<String> flags = Stream.of(argument.optional() ? "optional" : "", argument.multiple() ? "multiple" : "")
                .filter(flag -> !flag.isEmpty())
                .toList();
        boolean parts = !argument.parts().isEmpty();
        reply.map(2 + (key < 0 ? 0 : 1) + (token ? 1 : 0) + (flags.isEmpty() ? 0 : 1) + (parts ? 1 : 0));
        line("name", argument.name());
        line("type", key < 0 ? type(argument.kind()) : "key");
        if (key >= 0) {
            reply.text("key_spec_index");
            reply.integer(key);
        }
        if (token) {
            line("token", argument.token());
        }
        if (!flags.isEmpty()) {
            reply.text("flags");
            CommandInfo.words(flags, reply);
        }
        int next = place + 1;
        if (parts) {
            next = arguments(argument.parts(), token ? ANYWHERE : place, argument.kind() == Kind.ONE_OF);
        }
        return place == ANYWHERE || token || !flags.isEmpty() ? ANYWHERE : next;
    }

    private static String type(Kind kind) {
        return switch (kind) {
            case STRING -> "string";
            case TOKEN -> "pure-token";
            case ONE_OF -> "oneof";
            case BLOCK -> "block";
        };
    }

    /**
     * Returns the index of the key specification that covers the argument at a position; negative if no specification
     * covers it.
     */
    private int keySpecAt(int place) {
        for (int i = 0; i < spec.keySpecs().size(); i++) {
            KeySpec keys = spec.keySpecs().get(i);
            int first = keys.begin() + (keys.counted() ? 1 : 0);
            boolean inside = place >= first && (keys.counted() || keys.last() < 0 || place <= first + keys.last());
            if (keys.keyword().isEmpty() && inside && (place - first) % keys.step() == 0) {
                return i;
            }
        }
        return -1;
    }

    private void line(String name, String value) {
        reply.text(name);
        reply.text(value);
    }
}

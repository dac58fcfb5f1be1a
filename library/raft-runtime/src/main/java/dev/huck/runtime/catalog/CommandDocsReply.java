package dev.huck.runtime.catalog;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.CommandArgument;
import dev.huck.raft.api.command.CommandArgument.Kind;
import dev.huck.raft.api.command.KeySpec;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the reply to {@code COMMAND DOCS}: help texts, from which {@code redis-cli} also takes its hints. */
public final class CommandDocsReply {
    private static final String SINCE = "1.0.0";
    /**
     * Stands for the position of an argument that follows an optional or repeated argument, and so has no fixed
     * position.
     */
    private static final int UNKNOWN_POSITION = 0;

    private final CommandSpec spec;
    private final Reply reply;

    private CommandDocsReply(CommandSpec spec, Reply reply) {
        this.spec = spec;
        this.reply = reply;
    }

    /** Writes the documentation of the given commands; null elements stand for unknown commands and are skipped. */
    public static void write(Collection<? extends @Nullable CommandSpec> commands, CommandCatalog all, Reply reply) {
        write(commands, all, reply, true);
    }

    private static void write(
            Collection<? extends @Nullable CommandSpec> commands,
            CommandCatalog all,
            Reply reply,
            boolean listsSubcommands) {
        List<? extends CommandSpec> known =
                commands.stream().filter(Objects::nonNull).toList();
        reply.map(known.size());
        for (CommandSpec command : known) {
            reply.text(command.name());
            new CommandDocsReply(command, reply).write(all, listsSubcommands);
        }
    }

    /** All subcommands are listed on one level, because a deeper one makes {@code redis-cli} write beyond its table. */
    private static Stream<CommandSpec> descendants(CommandSpec spec, CommandCatalog all) {
        return all.subcommands(spec).stream()
                .flatMap(child -> Stream.concat(Stream.of(child), descendants(child, all)));
    }

    private void write(CommandCatalog all, boolean listsSubcommands) {
        List<CommandSpec> subcommands =
                listsSubcommands ? descendants(spec, all).toList() : List.of();
        List<CommandArgument> arguments = all.subcommands(spec).isEmpty() ? spec.syntax() : List.of();
        reply.map(3 + (arguments.isEmpty() ? 0 : 1) + (subcommands.isEmpty() ? 0 : 1));
        writeField("summary", spec.summary());
        writeField("since", SINCE);
        writeField("group", spec.group());
        if (!arguments.isEmpty()) {
            arguments(arguments, spec.name().split("\\|").length, false);
        }
        if (!subcommands.isEmpty()) {
            reply.text("subcommands");
            write(subcommands, all, reply, false);
        }
    }

    /** Writes a list of arguments, and returns the position after the last argument. */
    private int arguments(List<CommandArgument> arguments, int position, boolean choice) {
        reply.text("arguments");
        reply.array(arguments.size());
        int next = position;
        for (CommandArgument argument : arguments) {
            next = argument(argument, choice ? position : next);
        }
        return choice ? UNKNOWN_POSITION : next;
    }

    private int argument(CommandArgument argument, int position) {
        boolean token = !argument.token().isEmpty();
        int key = token || argument.kind() != Kind.STRING ? -1 : keySpecAt(position);
        List<String> flags = Stream.of(argument.optional() ? "optional" : "", argument.multiple() ? "multiple" : "")
                .filter(flag -> !flag.isEmpty())
                .toList();
        boolean parts = !argument.parts().isEmpty();
        reply.map(2 + (key < 0 ? 0 : 1) + (token ? 1 : 0) + (flags.isEmpty() ? 0 : 1) + (parts ? 1 : 0));
        writeField("name", argument.name());
        writeField("type", key < 0 ? type(argument.kind()) : "key");
        if (key >= 0) {
            reply.text("key_spec_index");
            reply.integer(key);
        }
        if (token) {
            writeField("token", argument.token());
        }
        if (!flags.isEmpty()) {
            reply.text("flags");
            CommandInfoReply.writeSortedSet(flags, reply);
        }
        int next = position + 1;
        if (parts) {
            next = arguments(argument.parts(), token ? UNKNOWN_POSITION : position, argument.kind() == Kind.ONE_OF);
        }
        return position == UNKNOWN_POSITION || token || !flags.isEmpty() ? UNKNOWN_POSITION : next;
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
    private int keySpecAt(int position) {
        for (int i = 0; i < spec.keySpecs().size(); i++) {
            KeySpec keys = spec.keySpecs().get(i);
            int first = keys.begin() + (keys.counted() ? 1 : 0);
            boolean inside =
                    position >= first && (keys.counted() || keys.last() < 0 || position <= first + keys.last());
            if (keys.keyword().isEmpty() && inside && (position - first) % keys.step() == 0) {
                return i;
            }
        }
        return -1;
    }

    private void writeField(String name, String value) {
        reply.text(name);
        reply.text(value);
    }
}

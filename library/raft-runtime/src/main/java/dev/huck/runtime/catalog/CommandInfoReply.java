package dev.huck.runtime.catalog;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommandTips;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.command.KeySpec;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Writes the reply to {@code COMMAND INFO}, with the same fields as in Redis 7. */
public final class CommandInfoReply {
    /** Command flags that are left out of the reply, because Redis clients do not know them. */
    private static final Set<String> INTERNAL_FLAGS = Set.of(
            "audit",
            "channel_first",
            "channels_only",
            "frees_memory",
            "may_grow",
            "no_resend",
            "in_session",
            "any_user",
            "carries_command",
            "may_replicate",
            "never_queued",
            "patterns_only",
            "reserved",
            "while_full",
            "while_subscribed");

    private CommandInfoReply() {}

    /**
     * Writes the descriptions of the given commands; a null element stands for an unknown command and is written as
     * nil.
     *
     * @param routed the state machine's commands for a client of a cluster port; null for any other, which must not act on tips
     */
    public static void write(
            Collection<? extends @Nullable CommandSpec> commands,
            CommandCatalog all,
            @Nullable CommandTable routed,
            Reply reply) {
        reply.array(commands.size());
        for (CommandSpec command : commands) {
            if (command == null) {
                reply.nilArray();
            } else {
                info(command, all, routed, reply);
            }
        }
    }

    private static void info(CommandSpec spec, CommandCatalog all, @Nullable CommandTable routed, Reply reply) {
        reply.array(10);
        reply.text(spec.name());
        reply.integer(spec.arity().redis());
        writeSortedSet(
                spec.flags().stream()
                        .filter(flag -> !INTERNAL_FLAGS.contains(flag) && !CommandTips.isTip(flag))
                        .toList(),
                reply);
        reply.integer(spec.firstKey());
        reply.integer(spec.lastKey());
        reply.integer(spec.keyStep());
        writeSortedSet(spec.allCategories(), reply);
        reply.value(routed == null ? List.of() : ClusterClientTips.of(spec.name(), routed.tips(spec.name())));
        reply.array(spec.keySpecs().size());
        spec.keySpecs().forEach(keys -> writeKeySpec(keys, reply));
        write(all.subcommands(spec), all, routed, reply);
    }

    /** Writes strings as a set reply, in sorted order. */
    public static void writeSortedSet(Collection<String> words, Reply reply) {
        reply.set(words.size());
        new TreeSet<>(words).forEach(reply::simple);
    }

    private static void writeKeySpec(KeySpec keys, Reply reply) {
        reply.map(3);
        reply.text("flags");
        writeSortedSet(keys.access(), reply);
        reply.text("begin_search");
        boolean keyword = !keys.keyword().isEmpty();
        writeSearchMethod(keyword ? "keyword" : "index", keyword ? 2 : 1, reply);
        if (keyword) {
            reply.text("keyword");
            reply.text(keys.keyword());
        }
        writeNumberField(keyword ? "startfrom" : "index", keys.begin(), reply);
        reply.text("find_keys");
        writeSearchMethod(keys.counted() ? "keynum" : "range", 3, reply);
        if (keys.counted()) {
            writeNumberField("keynumidx", 0, reply);
            writeNumberField("firstkey", 1, reply);
            writeNumberField("keystep", keys.step(), reply);
        } else {
            writeNumberField("lastkey", keys.last(), reply);
            writeNumberField("keystep", keys.step(), reply);
            writeNumberField("limit", keys.limit(), reply);
        }
    }

    /** Writes the header of a key specification's search method, which is followed by the given number of fields. */
    private static void writeSearchMethod(String type, int details, Reply reply) {
        reply.map(2);
        reply.text("type");
        reply.text(type);
        reply.text("spec");
        reply.map(details);
    }

    private static void writeNumberField(String name, int value, Reply reply) {
        reply.text(name);
        reply.integer(value);
    }
}

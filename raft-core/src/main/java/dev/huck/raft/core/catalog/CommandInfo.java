package dev.huck.raft.core.catalog;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Writes the reply to {@code COMMAND INFO}, with the same fields as in Redis 7. */
public final class CommandInfo {
    /** Command flags that are left out of the reply, because Redis clients do not know them. */
    private static final Set<String> UNLISTED = Set.of(
            "channel_first",
            "channels_only",
            "may_grow",
            "may_replicate",
            "never_queued",
            "patterns_only",
            "reserved",
            "while_full",
            "while_subscribed");

    private CommandInfo() {}

    /**
     * Writes the descriptions of the given commands; a null element stands for an unknown command and is written as
     * nil.
     */
    public static void write(Collection<? extends @Nullable CommandSpec> commands, Catalog all, Reply reply) {
        reply.array(commands.size());
        for (CommandSpec command : commands) {
            if (command == null) {
                reply.nilArray();
            } else {
                info(command, all, reply);
            }
        }
    }

    private static void info(CommandSpec spec, Catalog all, Reply reply) {
        reply.array(10);
        reply.text(spec.name());
        reply.integer(spec.arity().redis());
        words(spec.flags().stream().filter(flag -> !UNLISTED.contains(flag)).toList(), reply);
        reply.integer(spec.firstKey());
        reply.integer(spec.lastKey());
        reply.integer(spec.keyStep());
        words(spec.allCategories(), reply);
        reply.array(0); // command tips for cluster clients: none
        reply.array(spec.keySpecs().size());
        spec.keySpecs().forEach(keys -> keys(keys, reply));
        write(all.subcommands(spec), all, reply);
    }

    /** Writes strings as a set reply, in sorted order. */
    public static void words(Collection<String> words, Reply reply) {
        reply.set(words.size());
        new TreeSet<>(words).forEach(reply::simple);
    }

    private static void keys(KeySpec keys, Reply reply) {
        reply.map(3);
        reply.text("flags");
        words(keys.access(), reply);
        reply.text("begin_search");
        boolean keyword = !keys.keyword().isEmpty();
        method(keyword ? "keyword" : "index", keyword ? 2 : 1, reply);
        if (keyword) {
            reply.text("keyword");
            reply.text(keys.keyword());
        }
        number(keyword ? "startfrom" : "index", keys.begin(), reply);
        reply.text("find_keys");
        method(keys.counted() ? "keynum" : "range", 3, reply);
        if (keys.counted()) {
            number("keynumidx", 0, reply);
            number("firstkey", 1, reply);
            number("keystep", keys.step(), reply);
        } else {
            number("lastkey", keys.last(), reply);
            number("keystep", keys.step(), reply);
            number("limit", keys.limit(), reply);
        }
    }

    /** Writes the header of a key specification's search method, which is followed by the given number of fields. */
    private static void method(String type, int details, Reply reply) {
        reply.map(2);
        reply.text("type");
        reply.text(type);
        reply.text("spec");
        reply.map(details);
    }

    private static void number(String name, int value, Reply reply) {
        reply.text(name);
        reply.integer(value);
    }
}

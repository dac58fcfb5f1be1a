package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.store.CommandVersionGate;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.store.ReplicationEffects.ChangedKey;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a write that has changed keys into its {@link ReplicationEffects}. Most writes stand for themselves. A write that depends on the time, on
 * waiting or on the details of an encoding is replaced, unless it has described its changes itself.
 */
public final class CommandEffects {
    /** A larger result is computed again by the follower, because its dump would need three times as much memory. */
    private static final long MAX_RESTORED_BYTES = 16 << 20;

    private final Database database;
    private final ReplicationEffects effects;
    private final ScriptCommands scripts;

    public CommandEffects(Database database, ScriptCommands scripts) {
        this.database = database;
        this.effects = database.effects();
        this.scripts = scripts;
    }

    /** Must be the innermost wrapper, so that the effects precede those of an eviction that follows the write. */
    public WriteHandler around(WriteHandler handler) {
        return (context, command, reply) -> {
            if (!effects.isRecording()) {
                handler.run(context, command, reply);
                return;
            }
            boolean mayChangeLibraries =
                    command.name().equals("function") || command.name().equals("shared-state");
            Map<String, byte[]> libraries = mayChangeLibraries ? scripts.librarySources() : null;
            try {
                handler.run(context, command, reply);
                add(context, command, effects.undescribedKeys());
            } catch (RuntimeException e) {
                addValues(effects.undescribedKeys());
                throw e;
            } finally {
                effects.endCommand();
                if (libraries != null) {
                    addLibraryChanges(libraries);
                }
            }
        };
    }

    private void add(WriteContext context, Command command, List<ChangedKey> keys) {
        switch (command.name()) {
            // These change consumer groups or whole databases, and so report no key.
            case "flushall", "flushdb", "swapdb" -> effects.add(command);
            case "xack", "xackdel", "xdelex", "xgroup" -> {
                // Under later command versions they describe themselves.
                if (CommandVersionGate.isBeforeRedis8(context)) {
                    effects.add(command);
                }
            }
            default -> {
                if (!keys.isEmpty()) {
                    addChangeOfKeys(command, keys, keys.get(0).key());
                }
            }
        }
    }

    private void addChangeOfKeys(Command command, List<ChangedKey> keys, byte[] first) {
        switch (command.name()) {
            case "set" -> {
                if (command.count() == 2) {
                    effects.add(command);
                } else {
                    addValues(keys);
                }
            }
            case "setex",
                    "psetex",
                    "msetex",
                    "incrbyfloat",
                    "delex",
                    "delifeq",
                    "pfmerge",
                    "restore",
                    "xadd",
                    "xtrim" -> addValues(keys);
            case "sort",
                    "zrangestore",
                    "zunionstore",
                    "zinterstore",
                    "geosearchstore",
                    "georadius",
                    "georadiusbymember" -> {
                StoredValue result = stored(keys.get(0));
                if (result == null || database.estimatedBytes(result) <= MAX_RESTORED_BYTES) {
                    addValues(keys);
                } else {
                    effects.add(command);
                }
            }
            case "expire", "pexpire", "expireat", "pexpireat", "getex" -> addDeadline(keys.get(0));
            case "blpop", "brpop", "bzpopmin", "bzpopmax" ->
                effects.add(command.name().substring(1), (Object) first);
            case "blmove", "brpoplpush" ->
                effects.add(
                        command.name().substring(1),
                        arguments(command, 0, command.count() - 1).toArray());
            case "lmpop", "zmpop" -> addPop(command.name(), first, command, 0);
            case "blmpop", "bzmpop" -> addPop(command.name().substring(1), first, command, 1);
            default -> effects.add(command);
        }
    }

    private void addPop(String name, byte[] key, Command pop, int numKeysAt) {
        int options = numKeysAt + 1 + (int) pop.integer(numKeysAt);
        effects.add(
                name,
                Stream.concat(Stream.of(1, key), arguments(pop, options, pop.count()))
                        .toArray());
    }

    private static Stream<byte[]> arguments(Command command, int from, int to) {
        return IntStream.range(from, to).mapToObj(command::bytes);
    }

    private @Nullable StoredValue stored(ChangedKey changed) {
        return database.open(changed.database()).get(changed.key());
    }

    private void addDeadline(ChangedKey changed) {
        StoredValue value = stored(changed);
        if (value != null && value.deadline() != ExpiryIndex.NONE) {
            effects.add("PEXPIREAT", changed.key(), value.deadline());
        } else {
            effects.add(value == null ? "DEL" : "PERSIST", (Object) changed.key());
        }
    }

    /** Adds the whole value of each key. */
    private void addValues(List<ChangedKey> keys) {
        int selected = database.selected();
        Set<ByteBuffer> added = new HashSet<>();
        for (ChangedKey each : keys) {
            database.select(each.database());
            if (each.database() != selected || added.add(ByteBuffer.wrap(each.key()))) {
                addValue(each.key(), stored(each));
            }
        }
        database.select(selected);
    }

    private void addValue(byte[] key, @Nullable StoredValue value) {
        if (value == null) {
            effects.add("DEL", (Object) key);
        } else if (value.kind() != StoredValue.DataType.STRING) {
            effects.add(
                    "RESTORE",
                    key,
                    Math.max(0, value.deadline()),
                    DumpRestoreCommands.payloadOf(value, database),
                    "REPLACE",
                    "ABSTTL");
        } else if (value.deadline() == ExpiryIndex.NONE) {
            effects.add("SET", key, value.content());
        } else {
            effects.add("SET", key, value.content(), "PXAT", value.deadline());
        }
    }

    /** The deletions come first, because a function may have moved to another library. */
    private void addLibraryChanges(Map<String, byte[]> before) {
        Map<String, byte[]> after = scripts.librarySources();
        before.forEach((name, source) -> {
            if (!Arrays.equals(source, after.get(name))) {
                effects.add("FUNCTION", "DELETE", name);
            }
        });
        after.forEach((name, source) -> {
            if (!Arrays.equals(source, before.get(name))) {
                effects.add("FUNCTION", "LOAD", source);
            }
        });
    }
}

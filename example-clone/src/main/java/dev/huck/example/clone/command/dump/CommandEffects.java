package dev.huck.example.clone.command.dump;

import dev.huck.example.clone.command.script.ScriptCommands;
import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.command.support.ShortestDouble;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.example.clone.store.ReplicationEffects.ChangedKey;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns a write that has changed keys into its {@link ReplicationEffects}. Most writes stand for themselves. A write that depends on the time or on
 * waiting, or that Redis 7.0 lacks, is replaced, unless it has described its changes itself.
 */
public final class CommandEffects {
    private static final int MAX_COPIED_BYTES = 64 << 10;

    private final Database database;
    private final ReplicationEffects effects;
    private final ScriptCommands scripts;
    private final ValueEffects values;
    private final Version5Effects version5;

    public CommandEffects(Database database, ScriptCommands scripts) {
        this.database = database;
        this.effects = database.effects();
        this.scripts = scripts;
        this.values = new ValueEffects(database, false);
        this.version5 = new Version5Effects(database);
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
                valuesOf(context).add(effects.undescribedKeys()); // Only a bug throws after a change.
                throw e;
            } finally {
                effects.endCommand();
                if (libraries != null) {
                    addLibraryChanges(libraries);
                }
            }
        };
    }

    private ValueEffects valuesOf(WriteContext context) {
        return CommandVersionGate.isBeforeRedis8(context) ? version5.values() : values;
    }

    private void add(WriteContext context, Command command, List<ChangedKey> keys) {
        if (CommandVersionGate.isBeforeRedis8(context)) {
            if (version5.add(command, keys)) {
                return;
            }
        } else if (effects.needsResult()) {
            values.add(keys);
            return;
        }
        switch (command.name()) {
            case "flushall", "flushdb", "swapdb" -> effects.add(command); // These report no key.
            case "xack", "xackdel", "xdelex", "xgroup" -> {} // These describe all their changes.
            default -> {
                if (!keys.isEmpty()) {
                    addChangeOfKeys(context, command, keys, keys.get(0).key());
                }
            }
        }
    }

    private void addChangeOfKeys(WriteContext context, Command command, List<ChangedKey> keys, byte[] first) {
        switch (command.name()) {
            case "set", "setex", "psetex" -> addSet(command, keys);
            case "zadd", "zincrby", "geoadd" ->
                effects.add(CommandVersionGate.isBeforeRedis8(context) ? command : withDecimalNumbers(command));
            case "restore" -> addRestore(command, keys);
            case "msetex" -> addSets(context, command, keys);
            case "incrbyfloat", "increx", "delex", "delifeq", "xadd", "xtrim" ->
                valuesOf(context).add(keys);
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

    /** Rewrites the hexadecimal numbers that precede each member of {@code ZADD}, {@code ZINCRBY} or {@code GEOADD}. */
    private static Command withDecimalNumbers(Command command) {
        int wordsPerMember = command.name().equals("geoadd") ? 3 : 2;
        IntPredicate isHexadecimal = at -> at > 0
                && (command.count() - 1 - at) % wordsPerMember != 0
                && LongDouble.isHexadecimal(command.buffer(at));
        if (IntStream.range(1, command.count()).noneMatch(isHexadecimal)) {
            return command;
        }
        Object[] words = new Object[command.count()];
        Arrays.setAll(
                words,
                at -> isHexadecimal.test(at)
                        ? ShortestDouble.format(LongDouble.toDouble(command.string(at), false))
                        : command.bytes(at));
        return Command.of(command.name(), words);
    }

    /** A long value is taken from the client's command, because reading it from the key would copy it. */
    private void addSet(Command set, List<ChangedKey> keys) {
        if (set.count() == 2) {
            effects.add(set);
        } else if (set.encodedLength() > MAX_COPIED_BYTES) {
            addLongString(keys.get(0), set.buffer(set.name().equals("set") ? 1 : 2));
        } else {
            values.add(keys);
        }
    }

    private void addSets(WriteContext context, Command msetex, List<ChangedKey> keys) {
        if (msetex.encodedLength() <= MAX_COPIED_BYTES || CommandVersionGate.isBeforeRedis8(context)) {
            valuesOf(context).add(keys);
            return;
        }
        for (int at = 1; at < 2 * msetex.integer(0); at += 2) {
            addLongString(new ChangedKey(database.selected(), msetex.bytes(at)), msetex.buffer(at + 1));
        }
    }

    private void addLongString(ChangedKey key, ByteBuffer value) {
        if (isDeleted(key)) {
            effects.add("DEL", (Object) key.key());
            return;
        }
        effects.addUncopied("SET", List.of(List.of(ByteBuffer.wrap(key.key())), List.of(value)));
        if (deadline(key) != ExpiryIndex.NONE) {
            addDeadline(key);
        }
    }

    /** Passes on the client's payload, which is often compressed, if its type is one of Redis 7.0. */
    private void addRestore(Command restore, List<ChangedKey> keys) {
        ByteBuffer payload = restore.buffer(2);
        if (isDeleted(keys.get(0)) || !DumpPayload.hasTypeOfRedis70(payload)) {
            values.add(keys);
            return;
        }
        effects.addUncopied(
                "RESTORE",
                List.of(
                        List.of(restore.buffer(0)),
                        word(Math.max(0, deadline(keys.get(0)))),
                        DumpPayload.withVersionOfRedis70(payload),
                        word("REPLACE"),
                        word("ABSTTL")));
    }

    private static List<ByteBuffer> word(Object text) {
        return List.of(StandardCharsets.US_ASCII.encode(text.toString()));
    }

    private void addDeadline(ChangedKey changed) {
        long deadline = deadline(changed);
        if (deadline != ExpiryIndex.NONE) {
            effects.add("PEXPIREAT", changed.key(), deadline);
        } else {
            effects.add(isDeleted(changed) ? "DEL" : "PERSIST", (Object) changed.key());
        }
    }

    private long deadline(ChangedKey changed) {
        return database.open(changed.database()).deadline(changed.key());
    }

    /** Asks for the deadline first, because reading a string with a TTL copies it. */
    private boolean isDeleted(ChangedKey changed) {
        return deadline(changed) == ExpiryIndex.NONE && values.stored(changed) == null;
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

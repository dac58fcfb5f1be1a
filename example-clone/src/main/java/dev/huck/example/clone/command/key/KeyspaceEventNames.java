package dev.huck.example.clone.command.key;

import dev.huck.example.clone.command.stream.StreamValue;
import dev.huck.example.clone.command.zset.ZaddOptions;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.KeyspaceNotifier;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps the key changes of a command to the keyspace event names of Redis. Most events are named after their command,
 * and this class lists the exceptions.
 */
public final class KeyspaceEventNames implements KeyspaceNotifier.EventNamer {
    private static final Map<String, String> NAMES = Map.ofEntries(
            Map.entry("setex", "set"),
            Map.entry("psetex", "set"),
            Map.entry("setnx", "set"),
            Map.entry("getset", "set"),
            Map.entry("mset", "set"),
            Map.entry("msetnx", "set"),
            Map.entry("msetex", "set"),
            Map.entry("xdelex", "xdel"),
            Map.entry("xackdel", "xdel"),
            Map.entry("bitop", "set"),
            Map.entry("incr", "incrby"),
            Map.entry("decr", "incrby"),
            Map.entry("decrby", "incrby"),
            Map.entry("bitfield", "setbit"),
            Map.entry("pfmerge", "pfadd"),
            Map.entry("lpushx", "lpush"),
            Map.entry("rpushx", "rpush"),
            Map.entry("lpush-back", "lpush"),
            Map.entry("rpush-back", "rpush"),
            Map.entry("zadd-back", "zadd"),
            Map.entry("blpop", "lpop"),
            Map.entry("brpop", "rpop"),
            Map.entry("sort", "sortstore"),
            Map.entry("hmset", "hset"),
            Map.entry("hsetnx", "hset"),
            Map.entry("hgetdel", "hdel"),
            Map.entry("zincrby", "zincr"),
            Map.entry("bzpopmin", "zpopmin"),
            Map.entry("bzpopmax", "zpopmax"),
            Map.entry("geoadd", "zadd"),
            Map.entry("georadius", "georadiusstore"),
            Map.entry("georadiusbymember", "georadiusstore"));

    /**
     * Events that remove elements. If the collection becomes empty, a {@code del} event follows such an event; for
     * other commands {@code del} is the only event.
     */
    private static final Set<String> REMOVING_EVENTS = Set.of(
            "lpop",
            "rpop",
            "ltrim",
            "lrem",
            "srem",
            "spop",
            "hdel",
            "zrem",
            "zremrangebyrank",
            "zremrangebyscore",
            "zremrangebylex",
            "zpopmin",
            "zpopmax");

    private static final Set<String> MOVING_COMMANDS = Set.of("lmove", "blmove", "rpoplpush", "brpoplpush", "smove");
    private static final Set<String> COMPARISONS = Set.of("ifeq", "ifne", "ifdne");
    private static final Set<String> GENERIC_EVENTS = Set.of("expire", "persist", "copy_to", "restore");

    private final Command command;
    private final KeyspaceNotifier.EventSink sink;
    /** The pop events of the commands in {@link #MOVING_COMMANDS}, deferred because Redis sends them after the push event. */
    private final List<Runnable> taken = new ArrayList<>();
    /** The {@code rename_from} event, deferred because Redis sends it after the {@code new} event of the target key. */
    private @Nullable Runnable deferredRenameEvent;

    public KeyspaceEventNames(Command command, KeyspaceNotifier.EventSink sink) {
        this.command = command;
        this.sink = sink;
    }

    @Override
    public void add(byte[] key, @Nullable StoredValue before, @Nullable StoredValue after) {
        if (before == null && after == null) {
            return;
        }
        // COPY and RENAME delete an existing target first, so the target always counts as a new key.
        boolean replaces = command.name().equals("copy")
                || (command.name().equals("rename") && Arrays.equals(key, command.bytes(1)));
        if (before == null || replaces) {
            sink.event('n', "new", key);
        }
        if (deferredRenameEvent != null) {
            deferredRenameEvent.run();
        }
        if (!MOVING_COMMANDS.contains(command.name())) {
            String name = name(key, after);
            if (name.equals("rename_from")) {
                deferredRenameEvent = () -> emit(name, key, before, after);
            } else {
                emit(name, key, before, after);
            }
            return;
        }
        boolean isSource = Arrays.equals(key, command.bytes(0));
        if (isSource && command.name().equals("smove")) {
            emit(sourceEvent(), key, before, after);
        } else if (isSource) {
            taken.add(() -> emit(sourceEvent(), key, before, after));
        }
        if (Arrays.equals(key, command.bytes(1))) {
            emit(destinationEvent(), key, before, after);
        }
    }

    @Override
    public void finish() {
        taken.forEach(Runnable::run);
    }

    private void emit(String event, byte[] key, @Nullable StoredValue before, @Nullable StoredValue after) {
        StoredValue value = after == null ? before : after;
        boolean setsDeadline =
                after != null && event.equals("set") && after.deadline() != ExpiryIndex.NONE && !keepsDeadline();
        boolean isExpireFirst = setsDeadline && command.name().equals("msetex");
        if (isExpireFirst) {
            sink.event('g', "expire", key);
        }
        if (value != null && (after != null || REMOVING_EVENTS.contains(event))) {
            boolean isGeneric = GENERIC_EVENTS.contains(event) || event.startsWith("rename");
            sink.event(isGeneric ? 'g' : letter(value.kind()), event, key);
        }
        if (after == null) {
            sink.event('g', event.equals("rename_from") ? event : "del", key);
        } else if (setsDeadline && !isExpireFirst) {
            sink.event('g', "expire", key);
        } else if (event.equals("xadd") && length(after) <= length(before)) {
            sink.event('t', "xtrim", key);
        }
    }

    private static long length(@Nullable StoredValue stream) {
        return stream == null ? 0 : StreamValue.length(stream.content());
    }

    private boolean keepsDeadline() {
        int firstOption = command.name().equals("msetex") ? 1 + 2 * (int) command.integer(0) : 2;
        for (int i = firstOption; i < command.count(); i++) {
            if (command.is(i, "keepttl")
                    && !(i > 2 && COMPARISONS.stream().anyMatch(command.string(i - 1)::equalsIgnoreCase))) {
                return true;
            }
        }
        return false;
    }

    private String name(byte[] key, @Nullable StoredValue after) {
        String name = command.name();
        return switch (name) {
            case "pexpire", "expireat", "pexpireat" -> "expire";
            case "getex" -> after != null && after.deadline() != ExpiryIndex.NONE ? "expire" : "persist";
            case "rename", "renamenx" -> Arrays.equals(key, command.bytes(0)) ? "rename_from" : "rename_to";
            case "copy" -> "copy_to";
            case "lmpop", "blmpop" -> has("left") ? "lpop" : "rpop";
            case "zmpop", "bzmpop" -> has("min") ? "zpopmin" : "zpopmax";
            case "zadd" -> ZaddOptions.of(command).has(ZaddOptions.ZaddFlag.INCR) ? "zincr" : "zadd";
            case "xgroup" -> "xgroup-" + command.string(0).toLowerCase(java.util.Locale.ROOT);
            default -> NAMES.getOrDefault(name, name);
        };
    }

    private boolean has(String word) {
        for (int i = 1; i < command.count(); i++) {
            if (command.is(i, word)) {
                return true;
            }
        }
        return false;
    }

    private String sourceEvent() {
        return switch (command.name()) {
            case "smove" -> "srem";
            case "lmove", "blmove" -> command.is(2, "left") ? "lpop" : "rpop";
            default -> "rpop";
        };
    }

    private String destinationEvent() {
        return switch (command.name()) {
            case "smove" -> "sadd";
            case "lmove", "blmove" -> command.is(3, "left") ? "lpush" : "rpush";
            default -> "lpush";
        };
    }

    private static char letter(StoredValue.DataType kind) {
        return switch (kind) {
            case STRING -> '$';
            case LIST -> 'l';
            case HASH -> 'h';
            case SET -> 's';
            case ZSET -> 'z';
            case STREAM -> 't';
        };
    }
}

package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.stream.IdmpOption;
import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Translates the commands that a server sends to its replicas into commands that the clone accepts from a client. A
 * server replicates only commands that took effect, so their conditions were true and can be dropped.
 */
final class RedisReplicationCommandTranslator {
    /** Options of {@code SET} that compare the previous value with their argument. */
    private static final Set<String> COMPARISONS = Set.of("ifeq", "ifne", "ifdeq", "ifdne");
    /** Options of {@code MSETEX} and {@code HSETEX} that test whether a key or field exists. */
    private static final Set<String> CONDITIONS = Set.of("nx", "xx", "fnx", "fxx");
    /** The options of {@code XADD} and {@code XTRIM} that the translation removes. */
    private static final Set<String> DROPPED_STREAM_OPTIONS = Set.of("limit", "keepref", "idmp", "idmpauto");
    /** The options of {@code XADD} and {@code XTRIM} that have no value. */
    private static final Set<String> STREAM_FLAGS = Set.of("nomkstream", "keepref", "delref", "acked");

    private RedisReplicationCommandTranslator() {}

    /**
     * Returns commands with the same effect, preferably those of Redis 7.0, which a cluster with older nodes also
     * accepts. Returns the command itself if it needs no change.
     *
     * @param hasRedis8 see {@link RedisImportStatus#hasRedis8}; without it, the state of {@code XADD IDMP} is dropped
     */
    static List<Command> of(Command command, boolean hasRedis8) {
        return switch (command.name()) {
            case "set" -> List.of(set(command));
            case "msetex" -> setMany(command);
            case "hsetex" -> List.of(setFields(command));
            case "hgetdel" -> List.of(keyAndRest("hdel", command, 3));
            case "restore-asking" -> List.of(keyAndRest("restore", command, 1)); // A slot has moved to this shard.
            case "xadd", "xtrim" -> withoutStreamOptions(command, hasRedis8);
            case "xdelex" -> List.of(deleteEntries(command));
            case "xidmprecord", "xcfgset" -> hasRedis8 ? List.of(command) : List.of();
            default -> List.of(command);
        };
    }

    private static Command set(Command set) {
        for (int at = 2; at < set.count(); at++) {
            if (isOneOf(COMPARISONS, set, at)) {
                List<byte[]> words = words(set, 0, at);
                words.addAll(words(set, at + 2, set.count()));
                return Command.of("set", words.toArray());
            }
        }
        return set;
    }

    private static List<Command> setMany(Command many) {
        int end = 1 + 2 * (int) many.integer(0);
        List<byte[]> options = new ArrayList<>();
        for (int at = end; at < many.count(); at++) {
            if (!isOneOf(CONDITIONS, many, at)) {
                options.add(many.bytes(at));
            }
        }
        List<Command> sets = new ArrayList<>();
        for (int at = 1; at < end; at += 2) {
            List<byte[]> words = words(many, at, at + 2);
            words.addAll(options);
            sets.add(Command.of("set", words.toArray()));
        }
        return sets;
    }

    /**
     * Translates {@code HSETEX} into {@code HSET} if it has no TTL option. Otherwise drops its conditions, and puts the
     * TTL option before the fields.
     */
    private static Command setFields(Command set) {
        List<byte[]> words = words(set, 0, 1);
        List<byte[]> fields = new ArrayList<>();
        int at = 1;
        while (at < set.count()) {
            if (set.is(at, "fields")) {
                int end = at + 2 + 2 * (int) set.integer(at + 1);
                fields.addAll(words(set, at, end));
                at = end;
            } else if (isOneOf(CONDITIONS, set, at)) {
                at++;
            } else {
                words.add(set.bytes(at++));
            }
        }
        boolean hasTtlOption = words.size() > 1;
        words.addAll(hasTtlOption ? fields : fields.subList(2, fields.size()));
        return Command.of(hasTtlOption ? "hsetex" : "hset", words.toArray());
    }

    private static Command deleteEntries(Command delete) {
        List<byte[]> words = words(delete, 0, 1);
        int at = 1;
        while (at < delete.count()) {
            if (delete.is(at, "ids")) {
                int end = at + 2 + (int) delete.integer(at + 1);
                words.addAll(words(delete, at + 2, end));
                at = end;
            } else if (delete.is(at, "keepref")) {
                at++;
            } else {
                return delete;
            }
        }
        return Command.of("xdel", words.toArray());
    }

    /**
     * Removes the options of {@code XADD} and {@code XTRIM} that have already had their effect. Redis replicates
     * trimming with {@code ~} as exact trimming but leaves {@code LIMIT} in the command, which replicas ignore but
     * which is an error from a client. {@code KEEPREF} is the only behaviour of 7.0, and {@code IDMP} has already
     * decided whether the entry is added, so only its ID is recorded.
     */
    private static List<Command> withoutStreamOptions(Command command, boolean hasRedis8) {
        List<byte[]> words = words(command, 0, 1);
        IdmpOption idmp = null;
        int at = 1;
        while (at < command.count()) {
            int length = optionLength(command, at);
            if (length == 0) {
                break; // The options end at the entry ID. A field after the ID may be named like an option.
            } else if (!isOneOf(DROPPED_STREAM_OPTIONS, command, at)) {
                words.addAll(words(command, at, at + length));
            } else if (idmp == null && hasRedis8) {
                idmp = IdmpOption.of(command, at);
            }
            at += length;
        }
        if (words.size() == at) {
            return List.of(command);
        } else if (at < command.count() && command.is(at, "*")) {
            return List.of(); // The entry was not assigned an ID, so IDMP dropped it as a duplicate.
        }
        words.addAll(words(command, at, command.count()));
        Command plain = Command.of(command.name(), words.toArray());
        return idmp == null
                ? List.of(plain)
                : List.of(
                        plain,
                        Command.of(
                                "xidmprecord",
                                command.bytes(0),
                                idmp.producer(),
                                idmp.idempotentId(at + 1),
                                command.bytes(at)));
    }

    private static int optionLength(Command command, int at) {
        if (command.is(at, "maxlen") || command.is(at, "minid")) {
            return command.is(at + 1, "=") || command.is(at + 1, "~") ? 3 : 2;
        } else if (command.is(at, "limit") || command.is(at, "idmpauto")) {
            return 2;
        } else if (command.is(at, "idmp")) {
            return 3;
        }
        return isOneOf(STREAM_FLAGS, command, at) ? 1 : 0;
    }

    private static Command keyAndRest(String name, Command command, int from) {
        List<byte[]> words = words(command, 0, 1);
        words.addAll(words(command, from, command.count()));
        return Command.of(name, words.toArray());
    }

    private static boolean isOneOf(Set<String> options, Command command, int at) {
        return options.stream().anyMatch(option -> command.is(at, option));
    }

    private static List<byte[]> words(Command command, int from, int to) {
        List<byte[]> words = new ArrayList<>();
        for (int at = from; at < to; at++) {
            words.add(command.bytes(at));
        }
        return words;
    }
}

package dev.huck.example.clone.moving;

import dev.huck.raft.api.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Turns what a server sends to its replicas into commands that Redis 7.0 takes from a client. A server only sends what it has done, so
 * the conditions of a command have held, and can be left out.
 */
final class Translation {
    /** Options of {@code SET} that compare the old value with their argument. */
    private static final Set<String> COMPARISONS = Set.of("ifeq", "ifne", "ifdeq", "ifdne");
    /** Options of {@code MSETEX} and {@code HSETEX} that ask whether something exists. */
    private static final Set<String> CONDITIONS = Set.of("nx", "xx", "fnx", "fxx");
    /** Options of {@code XADD} and {@code XTRIM}. */
    private static final Set<String> NOT_NEEDED = Set.of("limit", "keepref", "idmp", "idmpauto");

    private Translation() {}

    /** The commands that have the same effect; the same one if it needs no change, or if 7.0 has no equivalent. */
    static List<Command> of(Command command) {
        return switch (command.name()) {
            case "set" -> List.of(set(command));
            case "msetex" -> setMany(command);
            case "hsetex" -> List.of(setFields(command));
            case "hgetdel" -> List.of(keyAndRest("hdel", command, 3));
            case "xadd", "xtrim" -> withoutStreamOptions(command);
            case "xdelex" -> List.of(deleteEntries(command));
            case "xidmprecord", "xcfgset" -> List.of(); // What XADD IDMP remembers is not copied.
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

    /** Redis 8 also sends this for {@code HINCRBYFLOAT}. No field has a time to live, as the copy would have stopped at the first. */
    private static Command setFields(Command set) {
        List<byte[]> words = words(set, 0, 1);
        int at = 1;
        while (at < set.count()) {
            if (set.is(at, "fields")) {
                int end = at + 2 + 2 * (int) set.integer(at + 1);
                words.addAll(words(set, at + 2, end));
                at = end;
            } else if (set.is(at, "keepttl") || isOneOf(CONDITIONS, set, at)) {
                at++;
            } else {
                return set;
            }
        }
        return Command.of("hset", words.toArray());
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
     * Leaves out the options of {@code XADD} and {@code XTRIM} that have done their work. Redis turns trimming with {@code ~} into the
     * exact trimming that it has done, but leaves {@code LIMIT} in the command: its replicas ignore that, but from a client it is an
     * error. {@code KEEPREF} names what 7.0 always does, and {@code IDMP} has already decided whether the entry is added.
     */
    private static List<Command> withoutStreamOptions(Command command) {
        List<byte[]> words = words(command, 0, 1);
        int at = 1;
        while (at < command.count()) {
            int length = optionLength(command, at);
            if (length == 0) {
                break; // The ID; a field may have any name.
            } else if (!isOneOf(NOT_NEEDED, command, at)) {
                words.addAll(words(command, at, at + length));
            }
            at += length;
        }
        if (words.size() == at) {
            return List.of(command);
        } else if (at < command.count() && command.is(at, "*")) {
            return List.of(); // It got no ID: a repetition, which IDMP has dropped.
        }
        words.addAll(words(command, at, command.count()));
        return List.of(Command.of(command.name(), words.toArray()));
    }

    private static int optionLength(Command command, int at) {
        if (command.is(at, "maxlen") || command.is(at, "minid")) {
            return command.is(at + 1, "=") || command.is(at + 1, "~") ? 3 : 2;
        } else if (command.is(at, "limit") || command.is(at, "idmpauto")) {
            return 2;
        } else if (command.is(at, "idmp")) {
            return 3;
        }
        return command.is(at, "nomkstream") || command.is(at, "keepref") ? 1 : 0;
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

package dev.huck.example.clone.command.hash;

import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.HashValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.EnumSet;
import java.util.Set;

/** The parsed arguments of a command that names hash fields as {@code FIELDS numfields field ...}. */
final class HashFieldArguments {
    /** The options that take no value. */
    enum HashFieldFlag {
        NX,
        XX,
        GT,
        LT,
        FNX,
        FXX,
        KEEPTTL,
        PERSIST
    }

    private static final Set<HashFieldFlag> EXPIRY_CONDITIONS = EnumSet.range(HashFieldFlag.NX, HashFieldFlag.LT);

    private final Command command;
    private final Set<HashFieldFlag> flags = EnumSet.noneOf(HashFieldFlag.class);

    /** The number of arguments for each field: 2 if a value follows the field, and otherwise 1. */
    private final int width;

    private int first;
    private int count;
    private long deadline = ExpiryIndex.NONE;
    private boolean isRelative;

    private HashFieldArguments(Command command, int width) {
        this.command = command;
        this.width = width;
    }

    /** Parses a command without options, such as {@code HTTL}. */
    static HashFieldArguments withoutOptions(Command command) {
        if (!command.is(1, "fields")) {
            throw new CommandException("ERR Mandatory argument FIELDS is missing or not at the right position");
        }
        long count = positive(command, 2, Long.MAX_VALUE, "Number of fields must be a positive integer");
        if (count != command.count() - 3) {
            throw new CommandException("ERR The `numfields` parameter must match the number of arguments");
        }
        HashFieldArguments parsed = new HashFieldArguments(command, 1);
        parsed.first = 3;
        parsed.count = command.count() - 3;
        return parsed;
    }

    /** Parses {@code HEXPIRE} or one of its variants. */
    static HashFieldArguments ofHexpire(Command command, ExpiryOption unit, long now) {
        HashFieldArguments parsed = new HashFieldArguments(command, 1);
        parsed.readDeadline(1, unit, now);
        int at = 2;
        while (at < command.count()) {
            if (command.is(at, "fields")) {
                parsed.checkFirstFieldsKeyword();
                if (at + 2 >= command.count()) {
                    throw new CommandException("ERR FIELDS requires at least numfields and one field argument");
                }
                at = parsed.readFields(at, "Parameter `numFields` should be greater than 0");
            } else {
                parsed.flags.add(parsed.flag(at++, EXPIRY_CONDITIONS));
            }
        }
        parsed.checkHasFields();
        if (parsed.flags.size() > 1) {
            throw new CommandException("ERR Multiple condition flags specified");
        }
        return parsed;
    }

    static HashFieldArguments ofHgetex(Command command, long now) {
        return new HashFieldArguments(command, 1)
                .readOptions(now, HashFieldFlag.PERSIST, EnumSet.of(HashFieldFlag.PERSIST));
    }

    static HashFieldArguments ofHsetex(Command command, long now) {
        return new HashFieldArguments(command, 2)
                .readOptions(now, HashFieldFlag.KEEPTTL, EnumSet.range(HashFieldFlag.FNX, HashFieldFlag.KEEPTTL));
    }

    /** Reads options and fields in any order. The option {@code ttlFlag} and the expiry options exclude each other. */
    private HashFieldArguments readOptions(long now, HashFieldFlag ttlFlag, Set<HashFieldFlag> allowed) {
        int at = 1;
        while (at < command.count()) {
            ExpiryOption unit = ExpiryOption.of(command, at);
            if ((unit != null || command.is(at, ttlFlag.name())) && (hasDeadline() || has(ttlFlag))) {
                throw new CommandException(
                        "ERR Only one of EX, PX, EXAT, PXAT or " + ttlFlag + " arguments can be specified");
            }
            boolean isLast = at + 1 == command.count();
            if (command.is(at, "fields")) {
                checkFirstFieldsKeyword();
                if (isLast) {
                    throw CommandException.wrongNumberOfArguments(command);
                }
                at = readFields(at, "invalid number of fields");
            } else if (unit != null) {
                if (isLast) {
                    throw new CommandException("ERR missing expire time");
                }
                readDeadline(at + 1, unit, now);
                at += 2;
            } else {
                HashFieldFlag flag = flag(at++, allowed);
                if (flag != ttlFlag && (has(HashFieldFlag.FNX) || has(HashFieldFlag.FXX))) {
                    throw new CommandException("ERR Only one of FXX or FNX arguments can be specified");
                }
                flags.add(flag);
            }
        }
        checkHasFields();
        return this;
    }

    private HashFieldFlag flag(int at, Set<HashFieldFlag> allowed) {
        for (HashFieldFlag flag : allowed) {
            if (command.is(at, flag.name())) {
                return flag;
            }
        }
        throw new CommandException("ERR unknown argument: " + command.string(at));
    }

    private void checkFirstFieldsKeyword() {
        if (count > 0) {
            throw new CommandException("ERR FIELDS keyword specified multiple times");
        }
    }

    private void checkHasFields() {
        if (count == 0) {
            throw new CommandException("ERR missing FIELDS argument");
        }
    }

    /** Reads the fields after the keyword at the given index, and returns the index of the argument after them. */
    private int readFields(int at, String countError) {
        count = (int) positive(command, at + 1, Integer.MAX_VALUE, countError);
        first = at + 2;
        if (count > (command.count() - first) / width) {
            throw new CommandException("ERR wrong number of arguments");
        }
        return first + count * width;
    }

    private static long positive(Command command, int at, long max, String error) {
        long number;
        try {
            number = command.integer(at);
        } catch (CommandException e) {
            number = 0;
        }
        if (number < 1 || number > max) {
            throw new CommandException("ERR " + error);
        }
        return number;
    }

    private void readDeadline(int at, ExpiryOption unit, long now) {
        long amount = command.integer(at);
        if (amount < 0) {
            throw new CommandException("ERR invalid expire time, must be >= 0");
        }
        deadline = unit.deadline(amount, now, command.name());
        isRelative = unit.isRelative();
        if (deadline > HashValue.MAX_DEADLINE) {
            throw ExpiryOption.invalid(command.name());
        }
    }

    int count() {
        return count;
    }

    byte[] field(int index) {
        return command.bytes(first + index * width);
    }

    byte[] value(int index) {
        return command.bytes(first + index * width + 1);
    }

    boolean has(HashFieldFlag flag) {
        return flags.contains(flag);
    }

    boolean isRelative() {
        return isRelative;
    }

    boolean hasDeadline() {
        return deadline != ExpiryIndex.NONE;
    }

    /** Returns the deadline that the command gives, or {@link ExpiryIndex#NONE}. */
    long deadline() {
        return deadline;
    }

    /** Whether the conditions {@code NX}, {@code XX}, {@code GT} and {@code LT} allow replacing a field's deadline. */
    boolean allowsReplacing(long old) {
        if (old == ExpiryIndex.NONE) {
            return !has(HashFieldFlag.XX) && !has(HashFieldFlag.GT);
        }
        return !has(HashFieldFlag.NX)
                && (!has(HashFieldFlag.GT) || deadline > old)
                && (!has(HashFieldFlag.LT) || deadline < old);
    }
}

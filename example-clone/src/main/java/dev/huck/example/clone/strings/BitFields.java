package dev.huck.example.clone.strings;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Integers;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code BITFIELD}, which reads and writes integers of any width at any bit offset in a string. */
public final class BitFields {
    private static final byte[] EMPTY = {};

    private final Database database;

    public BitFields(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("bitmap", "@bitmap");
        table.write("bitfield", atLeast(1), this::run, spec -> spec.keys(
                        KeySpec.at(1).access("RW", "access", "update", "variable_flags"))
                .flags("denyoom")
                .check(Operation::all)
                .help(
                        "Reads and changes integers of any width in a string.",
                        "key",
                        "[GET encoding bit-offset|SET encoding bit-offset integer|INCRBY encoding bit-offset integer"
                                + "|OVERFLOW WRAP|SAT|FAIL ...]"));
        table.read("bitfield_ro", atLeast(1), this::read, spec -> spec.keys(1, 1, 1)
                .flags("fast")
                .check(BitFields::refuseChanges)
                .help("Reads integers of any width in a string.", "key", "[GET encoding bit-offset ...]"));
    }

    private static void refuseChanges(Command command) {
        if (Operation.all(command).stream().anyMatch(Operation::changes)) {
            throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
        }
    }

    /** Returns the minimum length in bytes that the string has after the given operations. */
    private static int end(List<Operation> operations) {
        return operations.stream()
                .filter(Operation::changes)
                .mapToInt(operation -> operation.field.end())
                .max()
                .orElse(0);
    }

    private enum Kind {
        GET,
        SET,
        INCRBY
    }

    /** The {@code OVERFLOW} option, which decides how a result that does not fit into its field is handled. */
    private enum Overflow {
        /** The result wraps around: only its low bits are kept. */
        WRAP,
        /** The result saturates at the largest or smallest value of the field. */
        SAT,
        /** The operation fails and leaves the field unchanged. */
        FAIL
    }

    /** The signedness, width and bit offset of an integer within a string. */
    private record Field(boolean isSigned, int width, long offset) {

        static Field of(Command command, int at) {
            byte[] encoding = command.bytes(at);
            boolean isSigned = encoding.length > 0 && encoding[0] == 'i';
            boolean isUnsigned = encoding.length > 0 && encoding[0] == 'u';
            long width = isSigned || isUnsigned ? width(encoding) : 0;
            if (width < 1 || width > (isSigned ? 64 : 63)) {
                throw new CommandException("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not"
                        + " supported but i64 is.");
            }
            return new Field(isSigned, (int) width, Bits.offset(command, at + 1, (int) width));
        }

        private static long width(byte[] encoding) {
            try {
                return Integers.parse(encoding, 1, encoding.length);
            } catch (CommandException e) {
                return 0;
            }
        }

        /** Returns the number of bytes that a string needs to contain this field. */
        int end() {
            return (int) ((offset + width + 7) >> 3);
        }

        long get(byte[] string) {
            long value = 0;
            for (long bit = offset; bit < offset + width; bit++) {
                value = value << 1 | (Bits.isSet(string, bit) ? 1 : 0);
            }
            return cut(value);
        }

        void set(byte[] string, long value) {
            for (int i = 0; i < width; i++) {
                long bit = offset + width - 1 - i;
                int mask = 1 << (7 - (bit & 7));
                int at = (int) (bit >> 3);
                string[at] = (byte) ((value >> i & 1) != 0 ? string[at] | mask : string[at] & ~mask);
            }
        }

        /** Truncates a number to the width of this field, extending the sign if the field is signed. */
        private long cut(long value) {
            int unused = Long.SIZE - width;
            return isSigned ? value << unused >> unused : value << unused >>> unused;
        }

        /** Adds two numbers and applies the overflow mode. Returns null if the sum overflows in mode {@code FAIL}. */
        @Nullable
        Long sum(long value, long increment, Overflow overflow) {
            long most = Long.MAX_VALUE >> (isSigned ? Long.SIZE - width : Long.SIZE - 1 - width);
            long least = isSigned ? ~most : 0;
            long sum = value + increment;
            boolean isBeyondLong = ((value ^ sum) & (increment ^ sum)) < 0;
            // As in Redis, an unsigned field treats a negative number as a very large number.
            boolean isAbove = isBeyondLong ? increment > 0 : sum > most || (!isSigned && value < 0);
            boolean isBelow = !isAbove && (isBeyondLong || sum < least);
            if (!isAbove && !isBelow) {
                return sum;
            }
            return switch (overflow) {
                case WRAP -> cut(sum);
                case SAT -> isAbove ? most : least;
                case FAIL -> null;
            };
        }
    }

    private record Operation(Kind kind, Field field, long number, Overflow overflow) {

        static List<Operation> all(Command command) {
            List<Operation> all = new ArrayList<>();
            Overflow overflow = Overflow.WRAP;
            int at = 1;
            while (at < command.count()) {
                int left = command.count() - at - 1;
                if (command.is(at, "overflow") && left >= 1) {
                    overflow = overflow(command.string(at + 1));
                    at += 2;
                    continue;
                }
                Kind kind = command.is(at, "get") && left >= 2
                        ? Kind.GET
                        : command.is(at, "set") && left >= 3
                                ? Kind.SET
                                : command.is(at, "incrby") && left >= 3 ? Kind.INCRBY : null;
                if (kind == null) {
                    throw CommandException.syntax();
                }
                Field field = Field.of(command, at + 1);
                all.add(new Operation(kind, field, kind == Kind.GET ? 0 : command.integer(at + 3), overflow));
                at += kind == Kind.GET ? 3 : 4;
            }
            return all;
        }

        private static Overflow overflow(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "wrap" -> Overflow.WRAP;
                case "sat" -> Overflow.SAT;
                case "fail" -> Overflow.FAIL;
                default -> throw new CommandException("ERR Invalid OVERFLOW type specified");
            };
        }

        boolean changes() {
            return kind != Kind.GET;
        }

        /** Applies the operation to a string and writes its reply. Returns whether the string has changed. */
        boolean run(byte[] string, Reply reply) {
            long old = field.get(string);
            if (kind == Kind.GET) {
                reply.integer(old);
                return false;
            }
            Long next = kind == Kind.SET ? field.sum(number, 0, overflow) : field.sum(old, number, overflow);
            if (next == null) {
                reply.nil();
                return false;
            }
            field.set(string, next);
            reply.integer(kind == Kind.SET ? old : next);
            return old != next;
        }
    }

    private void read(ReadContext context, Command command, Reply reply) {
        byte[] string = database.string(context, command.bytes(0));
        List<Operation> operations = Operation.all(command);
        reply.array(operations.size());
        operations.forEach(operation -> operation.run(string == null ? EMPTY : string, reply));
    }

    private void run(WriteContext context, Command command, Reply reply) {
        List<Operation> operations = Operation.all(command);
        if (operations.stream().noneMatch(Operation::changes)) {
            read(context, command, reply);
            return;
        }
        byte[] key = command.bytes(0);
        Value old = database.find(context, key);
        byte[] string = old == null ? EMPTY : old.content(Value.Kind.STRING);
        database.room().takeString(string.length, end(operations));
        byte[] changed = Arrays.copyOf(string, Math.max(string.length, end(operations)));
        reply.array(operations.size());
        boolean isChanged = changed.length > string.length;
        for (Operation operation : operations) {
            isChanged |= operation.run(changed, reply);
        }
        if (isChanged) {
            database.set(context, key, old == null ? Value.plain(changed) : old.withContent(changed));
        }
    }
}

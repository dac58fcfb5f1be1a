package dev.huck.example.clone.command.string;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code BITFIELD}, which reads and writes integers of any width at any bit offset in a string. */
public final class BitfieldCommands {
    private static final byte[] EMPTY = {};

    private final Database database;

    public BitfieldCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("bitmap", "@bitmap");
        table.write(
                "bitfield",
                atLeast(1),
                this::run,
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "update", "variable_flags"))
                        .flags("denyoom")
                        .check(BitfieldOperation::all)
                        .help(
                                "Reads and changes integers of any width in a string.",
                                "key",
                                "[GET encoding bit-offset|SET encoding bit-offset integer|INCRBY encoding bit-offset integer"
                                        + "|OVERFLOW WRAP|SAT|FAIL ...]"));
        table.read(
                "bitfield_ro",
                atLeast(1),
                this::read,
                spec -> spec.keys(1, 1, 1)
                        .flags("fast")
                        .check(BitfieldCommands::requireReadOnly)
                        .help("Reads integers of any width in a string.", "key", "[GET encoding bit-offset ...]"));
    }

    private static void requireReadOnly(Command command) {
        if (BitfieldOperation.all(command).stream().anyMatch(BitfieldOperation::changes)) {
            throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
        }
    }

    /** Returns the minimum length in bytes that the string has after the given operations. */
    private static int end(List<BitfieldOperation> operations) {
        return operations.stream()
                .filter(BitfieldOperation::changes)
                .mapToInt(operation -> operation.field.end())
                .max()
                .orElse(0);
    }

    private enum BitfieldOpcode {
        GET,
        SET,
        INCRBY
    }

    /** The {@code OVERFLOW} option, which decides how a result that does not fit into its field is handled. */
    private enum OverflowMode {
        /** The result wraps around: only its low bits are kept. */
        WRAP,
        /** The result saturates at the largest or smallest value of the field. */
        SAT,
        /** The operation fails and leaves the field unchanged. */
        FAIL
    }

    /** The signedness, width and bit offset of an integer within a string. */
    private record BitfieldSlot(boolean isSigned, int width, long offset) {

        static BitfieldSlot of(Command command, int at) {
            byte[] encoding = command.bytes(at);
            boolean isSigned = encoding.length > 0 && encoding[0] == 'i';
            boolean isUnsigned = encoding.length > 0 && encoding[0] == 'u';
            long width = isSigned || isUnsigned ? width(encoding) : 0;
            if (width < 1 || width > (isSigned ? 64 : 63)) {
                throw new CommandException("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not"
                        + " supported but i64 is.");
            }
            return new BitfieldSlot(isSigned, (int) width, BitmapCommands.offset(command, at + 1, (int) width));
        }

        private static long width(byte[] encoding) {
            try {
                return Command.parseInteger(encoding, 1, encoding.length);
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
                value = value << 1 | (BitmapCommands.isSet(string, bit) ? 1 : 0);
            }
            return truncate(value);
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
        private long truncate(long value) {
            int unused = Long.SIZE - width;
            return isSigned ? value << unused >> unused : value << unused >>> unused;
        }

        /** Adds two numbers and applies the overflow mode. Returns null if the sum overflows in mode {@code FAIL}. */
        @Nullable
        Long sum(long value, long increment, OverflowMode overflow) {
            long max = Long.MAX_VALUE >> (isSigned ? Long.SIZE - width : Long.SIZE - 1 - width);
            long min = isSigned ? ~max : 0;
            long sum = value + increment;
            boolean isBeyondLong = ((value ^ sum) & (increment ^ sum)) < 0;
            // As in Redis, an unsigned field treats a negative number as a very large number.
            boolean isAbove = isBeyondLong ? increment > 0 : sum > max || (!isSigned && value < 0);
            boolean isBelow = !isAbove && (isBeyondLong || sum < min);
            if (!isAbove && !isBelow) {
                return sum;
            }
            return switch (overflow) {
                case WRAP -> truncate(sum);
                case SAT -> isAbove ? max : min;
                case FAIL -> null;
            };
        }
    }

    private record BitfieldOperation(BitfieldOpcode kind, BitfieldSlot field, long number, OverflowMode overflow) {

        static List<BitfieldOperation> all(Command command) {
            List<BitfieldOperation> all = new ArrayList<>();
            OverflowMode overflow = OverflowMode.WRAP;
            int at = 1;
            while (at < command.count()) {
                int left = command.count() - at - 1;
                if (command.is(at, "overflow") && left >= 1) {
                    overflow = overflow(command.string(at + 1));
                    at += 2;
                    continue;
                }
                BitfieldOpcode kind = command.is(at, "get") && left >= 2
                        ? BitfieldOpcode.GET
                        : command.is(at, "set") && left >= 3
                                ? BitfieldOpcode.SET
                                : command.is(at, "incrby") && left >= 3 ? BitfieldOpcode.INCRBY : null;
                if (kind == null) {
                    throw CommandException.syntax();
                }
                BitfieldSlot field = BitfieldSlot.of(command, at + 1);
                all.add(new BitfieldOperation(
                        kind, field, kind == BitfieldOpcode.GET ? 0 : command.integer(at + 3), overflow));
                at += kind == BitfieldOpcode.GET ? 3 : 4;
            }
            return all;
        }

        private static OverflowMode overflow(String name) {
            return switch (name.toLowerCase(Locale.ROOT)) {
                case "wrap" -> OverflowMode.WRAP;
                case "sat" -> OverflowMode.SAT;
                case "fail" -> OverflowMode.FAIL;
                default -> throw new CommandException("ERR Invalid OVERFLOW type specified");
            };
        }

        boolean changes() {
            return kind != BitfieldOpcode.GET;
        }

        /** Applies the operation to a string and writes its reply. Returns whether the string has changed. */
        boolean run(byte[] string, Reply reply) {
            long old = field.get(string);
            if (kind == BitfieldOpcode.GET) {
                reply.integer(old);
                return false;
            }
            Long next = kind == BitfieldOpcode.SET ? field.sum(number, 0, overflow) : field.sum(old, number, overflow);
            if (next == null) {
                reply.nil();
                return false;
            }
            field.set(string, next);
            reply.integer(kind == BitfieldOpcode.SET ? old : next);
            return old != next;
        }
    }

    private void read(ReadContext context, Command command, Reply reply) {
        byte[] string = database.string(context, command.bytes(0));
        List<BitfieldOperation> operations = BitfieldOperation.all(command);
        reply.array(operations.size());
        operations.forEach(operation -> operation.run(string == null ? EMPTY : string, reply));
    }

    private void run(WriteContext context, Command command, Reply reply) {
        List<BitfieldOperation> operations = BitfieldOperation.all(command);
        if (operations.stream().noneMatch(BitfieldOperation::changes)) {
            read(context, command, reply);
            return;
        }
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        byte[] string = old == null ? EMPTY : old.content(StoredValue.DataType.STRING);
        database.memoryGuard().checkStringGrowth(string.length, end(operations));
        byte[] changed = Arrays.copyOf(string, Math.max(string.length, end(operations)));
        reply.array(operations.size());
        boolean isChanged = changed.length > string.length;
        for (BitfieldOperation operation : operations) {
            isChanged |= operation.run(changed, reply);
        }
        if (isChanged) {
            database.set(context, key, old == null ? StoredValue.plain(changed) : old.withContent(changed));
        }
    }
}

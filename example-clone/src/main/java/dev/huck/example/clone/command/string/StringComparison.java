package dev.huck.example.clone.command.string;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ReadContext;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The conditions on the current value of a string that {@code SET} and {@code DELEX} accept. */
enum StringComparison {
    /** The value equals the argument. */
    IFEQ,
    /** The value differs from the argument. */
    IFNE,
    /** The digest of the value equals the argument. */
    IFDEQ,
    /** The digest of the value differs from the argument. */
    IFDNE;

    private static final StringComparison[] ALL = values();

    /** Returns the comparison that an argument names, or null. */
    static @Nullable StringComparison of(Command command, int at) {
        for (StringComparison comparison : ALL) {
            if (command.is(at, comparison.name())) {
                return comparison;
            }
        }
        return null;
    }

    /** Whether the condition holds for a value, which is null if the key does not exist. */
    boolean holds(ReadContext context, byte @Nullable [] value, byte[] argument) {
        if (this == IFEQ || this == IFNE) {
            return Arrays.equals(value, argument) == (this == IFEQ);
        }
        if (CommandVersionGate.isBeforeRedis8(context)) {
            throw new CommandException("ERR Huck does not compute digests; compare the value with IFEQ or IFNE");
        }
        if (value == null) {
            return this == IFDNE;
        }
        if (argument.length != 2 * Long.BYTES) {
            throw new CommandException("ERR must be exactly 16 hexadecimal characters");
        }
        return digest(value).equalsIgnoreCase(new String(argument, StandardCharsets.US_ASCII)) == (this == IFDEQ);
    }

    /** Returns the 64 bits of XXH3 as 16 hexadecimal digits. */
    static String digest(byte[] value) {
        return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(value));
    }
}

package dev.huck.example.clone.command.stream;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** The option {@code IDMP} or {@code IDMPAUTO} of an {@code XADD}. */
public final class IdmpOption {
    private final Command xadd;
    private final int at;
    private final boolean isAutomatic;

    private IdmpOption(Command xadd, int at, boolean isAutomatic) {
        this.xadd = xadd;
        this.at = at;
        this.isAutomatic = isAutomatic;
    }

    /** Returns the option that begins at an argument, or null. */
    public static @Nullable IdmpOption of(Command xadd, int at) {
        boolean isAutomatic = xadd.is(at, "idmpauto");
        IdmpOption option = isAutomatic || xadd.is(at, "idmp") ? new IdmpOption(xadd, at, isAutomatic) : null;
        return option == null || option.end() > xadd.count() ? null : option;
    }

    /** Returns the index of the argument after the option. */
    int end() {
        return at + (isAutomatic ? 2 : 3);
    }

    void check() {
        String empty = xadd.length(at + 1) == 0 ? "producer" : xadd.length(end() - 1) == 0 ? "idempotent" : null;
        if (empty != null) {
            throw new CommandException("ERR syntax error, " + (isAutomatic ? "IDMPAUTO" : "IDMP")
                    + " requires a non-empty " + empty + " ID");
        }
    }

    public byte[] producer() {
        return xadd.bytes(at + 1);
    }

    /**
     * Returns the idempotent ID. {@code IDMPAUTO} derives the same bytes from the fields as Redis on a little-endian 64-bit computer, so
     * a producer's retry is recognized after a migration. The order of the fields does not matter.
     *
     * @param firstField the index of the first field's name
     */
    public byte[] idempotentId(int firstField) {
        if (!isAutomatic) {
            return xadd.bytes(at + 2);
        }
        long lowSum = 0;
        long highSum = 0;
        long lowXor = 0;
        long highXor = 0;
        for (int i = firstField; i + 1 < xadd.count(); i += 2) {
            HashValue128 pair = Hashing.xxh3_128()
                    .hashStream()
                    .putBytes(xadd.bytes(i))
                    .putLong(xadd.length(i))
                    .putBytes(xadd.bytes(i + 1))
                    .get();
            lowSum += pair.getLeastSignificantBits();
            highSum += pair.getMostSignificantBits();
            lowXor ^= pair.getLeastSignificantBits();
            highXor ^= pair.getMostSignificantBits();
        }
        return ByteBuffer.allocate(2 * Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(lowSum ^ Long.rotateLeft(highXor, 1))
                .putLong(highSum ^ Long.rotateLeft(lowXor, 1))
                .array();
    }
}

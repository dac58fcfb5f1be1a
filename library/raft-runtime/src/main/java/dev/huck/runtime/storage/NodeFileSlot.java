package dev.huck.runtime.storage;

import dev.huck.raft.api.Durability;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.EnumCodes;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.Checksums;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One copy of the record in {@link NodeFile}: magic (8 bytes), format (4), sequence number (8), the record's fields,
 * zeros, and in the last four bytes the CRC32C of everything before. Magic, format and checksum keep their places in
 * every format, so that a newer format is not mistaken for damage.
 *
 * @param sequence increases by one with every write
 */
record NodeFileSlot(long sequence, NodeRecord record, boolean hasGroups) {
    /** A slot's size and alignment on disk, which is the unit that most devices write atomically. */
    static final int SIZE = 4096;

    private static final EnumCodes<DataLossCause> LOSS =
            new EnumCodes<>(List.of(DataLossCause.NONE, DataLossCause.POWER, DataLossCause.CORRUPTION));

    private static final long MAGIC = 0x4855434b4e4f4445L; // "HUCKNODE"
    private static final int FORMAT = 3;

    /** The format of a node whose cluster has groups. It has the same fields, but builds without groups refuse it. */
    private static final int FORMAT_WITH_GROUPS = 4;

    private static final int FOUNDED = 1;
    private static final int CLEAN = 2;
    private static final int HEARD = 4;

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(SIZE);
        out.putLong(MAGIC).putInt(hasGroups ? FORMAT_WITH_GROUPS : FORMAT).putLong(sequence);
        out.putLong(record.clusterId()).putLong(record.storeId());
        out.putLong(record.hardState().term()).putLong(record.hardState().vote());
        out.putLong(record.incarnation().number()).putLong(record.incarnation().run());
        out.putLong(record.trusted());
        int marks = (record.founded() ? FOUNDED : 0) | (record.clean() ? CLEAN : 0) | (record.heard() ? HEARD : 0);
        out.put((byte) marks).put(LOSS.of(record.loss()));
        out.put(EnumCodes.DURABILITY.of(record.lastDurability()));
        putText(out, record.nodeId());
        putText(out, record.address());
        putText(out, record.bootId());
        out.put((byte) record.seen().size());
        new TreeMap<>(record.seen())
                .forEach((store, seen) ->
                        out.putLong(store).putLong(seen.number()).putLong(seen.run()));
        return Checksums.putTrailer(out.array());
    }

    /**
     * Decodes one slot of the node file.
     *
     * @param slot {@link #SIZE} bytes
     * @return null if it is damaged
     * @throws IOException if it is intact, but of another format
     */
    static @Nullable NodeFileSlot decode(byte[] slot) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(slot);
        if (!Checksums.hasValidTrailer(slot) || in.getLong() != MAGIC) {
            return null;
        }
        int format = in.getInt();
        if (format != FORMAT && format != FORMAT_WITH_GROUPS) {
            throw new IOException("the file node has format " + format + "; this version of Huck reads " + FORMAT
                    + " and " + FORMAT_WITH_GROUPS);
        }
        long sequence = in.getLong();
        long clusterId = in.getLong();
        long storeId = in.getLong();
        HardState hardState = new HardState(in.getLong(), in.getLong());
        DataDirectoryIncarnation incarnation = new DataDirectoryIncarnation(in.getLong(), in.getLong());
        long trusted = in.getLong();
        int marks = in.get();
        DataLossCause loss = LOSS.value(in.get());
        Durability durability = EnumCodes.DURABILITY.value(in.get());
        String nodeId = text(in);
        String address = text(in);
        String bootId = text(in);
        Map<Long, DataDirectoryIncarnation> seen = new TreeMap<>();
        for (int left = in.get(); left > 0; left--) {
            seen.put(in.getLong(), new DataDirectoryIncarnation(in.getLong(), in.getLong()));
        }
        return new NodeFileSlot(
                sequence,
                new NodeRecord(
                        clusterId,
                        nodeId,
                        storeId,
                        address,
                        hardState,
                        incarnation,
                        (marks & HEARD) != 0,
                        (marks & FOUNDED) != 0,
                        (marks & CLEAN) != 0,
                        loss,
                        trusted,
                        bootId,
                        durability,
                        seen),
                format == FORMAT_WITH_GROUPS);
    }

    private static void putText(ByteBuffer out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.putShort((short) bytes.length).put(bytes);
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[in.getShort()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}

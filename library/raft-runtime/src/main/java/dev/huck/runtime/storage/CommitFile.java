package dev.huck.runtime.storage;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.entry.CommittedTerms;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The file {@code node.commit}, which says how far a replica knows its log to be committed. Layout: format (4 bytes), the replica's store
 * id (8), the number of terms (4), index and term of each term's last committed entry (16 each), zeros, and the CRC32C of all this
 * (4).
 *
 * <p><b>Durability.</b> The file is never synced. A missing, damaged or outdated file only protects fewer entries.
 */
public final class CommitFile {
    private static final String NAME = "node.commit";
    private static final int FORMAT = 1;

    /** The size is fixed, so that only the first write needs space. */
    private static final int SIZE = 4 + 8 + 4 + 16 * CommittedTerms.MAX_TERMS + 4;

    private CommitFile() {}

    /** Returns the recorded terms; {@link CommittedTerms#UNKNOWN} unless the file is intact and belongs to the given store. */
    public static CommittedTerms read(Disk disk, long storeId) throws IOException {
        byte[] bytes = FileReads.readIfPresent(disk, NAME);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length != SIZE
                || !Checksums.hasValidTrailer(bytes)
                || in.getInt() != FORMAT
                || in.getLong() != storeId) {
            return CommittedTerms.UNKNOWN;
        }
        List<LogPosition> ends = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            ends.add(new LogPosition(in.getLong(), in.getLong()));
        }
        return new CommittedTerms(ends);
    }

    public static void write(Disk disk, long storeId, CommittedTerms terms) throws IOException {
        ByteBuffer out = ByteBuffer.allocate(SIZE)
                .putInt(FORMAT)
                .putLong(storeId)
                .putInt(terms.ends().size());
        terms.ends().forEach(end -> out.putLong(end.index()).putLong(end.term()));
        try (Disk.File file = disk.open(NAME)) {
            file.write(0, Checksums.putTrailer(out.array()), 0, SIZE);
        }
    }

    /** Durably deletes the file, before an operator's tool changes the log on purpose. */
    public static void delete(Disk disk) throws IOException {
        disk.delete(NAME);
        disk.forceFolder("");
    }
}

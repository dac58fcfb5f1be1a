package dev.huck.raft.testkit.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Records, in a separate file, how much of a {@link FileLogStore}'s file was synced. Damage before that offset is not a
 * torn write. The marker is written after each sync and is not synced itself, so a power failure may lose its latest
 * value; less damage is detected then.
 *
 * @param generation the number of the log file, which increases whenever the file is replaced
 * @param length the number of synced bytes
 */
record SyncedLengthMarker(long generation, long length) {
    private static final int BYTES = 2 * Long.BYTES;

    static SyncedLengthMarker read(Path path) throws IOException {
        if (Files.exists(path) && Files.size(path) == BYTES + Integer.BYTES) {
            ByteBuffer buffer = ByteBuffer.wrap(Files.readAllBytes(path));
            SyncedLengthMarker mark = new SyncedLengthMarker(buffer.getLong(), buffer.getLong());
            if (buffer.getInt() == checksum(buffer)) {
                return mark;
            }
        }
        return new SyncedLengthMarker(0, 0);
    }

    void write(Path path) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BYTES + Integer.BYTES);
        buffer.putLong(generation).putLong(length).putInt(checksum(buffer));
        Files.write(path, buffer.array());
    }

    private static int checksum(ByteBuffer buffer) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().clear().limit(BYTES));
        return (int) crc.getValue();
    }
}

package dev.huck.raft.testkit.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Up to where the file of a {@link FileLogStore} was synced, in a file of its own: what is damaged or missing before that is
 * no torn end. Written behind a sync and not synced itself, so a power cut may take its last word; then less is noticed.
 *
 * @param generation of the file: each that takes the place of another has the next number
 * @param length that was synced
 */
record FileMark(long generation, long length) {
    private static final int BYTES = 2 * Long.BYTES;

    static FileMark read(Path path) throws IOException {
        if (Files.exists(path) && Files.size(path) == BYTES + Integer.BYTES) {
            ByteBuffer buffer = ByteBuffer.wrap(Files.readAllBytes(path));
            FileMark mark = new FileMark(buffer.getLong(), buffer.getLong());
            if (buffer.getInt() == checksum(buffer)) {
                return mark;
            }
        }
        return new FileMark(0, 0);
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

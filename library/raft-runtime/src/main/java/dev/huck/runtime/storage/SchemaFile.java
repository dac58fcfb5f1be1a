package dev.huck.runtime.storage;

import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The file {@code node.schema}: a copy of the cluster's recorded schema, with which a node refuses a program before it
 * has replayed its log. The file has: the CRC32C of the rest (4 bytes), whether there are other members (1), and the
 * schema in UTF-8. A missing or damaged file counts as {@link #NONE}, because the replay checks the schema too.
 *
 * @param schema empty if the cluster has recorded no schema
 */
public record SchemaFile(String schema, boolean hasOtherMembers) {
    public static final SchemaFile NONE = new SchemaFile("", false);

    private static final String NAME = "node.schema";
    private static final String TEMPORARY_NAME = NAME + ".tmp";
    private static final int HEADER_BYTES = Integer.BYTES + 1;

    public static SchemaFile read(Disk disk) throws IOException {
        byte[] bytes = FileReads.readIfPresent(disk, NAME);
        if (bytes.length < HEADER_BYTES || ByteBuffer.wrap(bytes).getInt() != checksum(bytes)) {
            return NONE;
        }
        String schema = new String(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES, StandardCharsets.UTF_8);
        return new SchemaFile(schema, bytes[Integer.BYTES] != 0);
    }

    public void write(Disk disk) throws IOException {
        byte[] text = schema.getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + text.length);
        out.putInt(0).put((byte) (hasOtherMembers ? 1 : 0)).put(text).putInt(0, checksum(out.array()));
        try (Disk.File file = disk.open(TEMPORARY_NAME)) {
            file.truncate(0);
            file.write(0, out.array(), 0, out.capacity());
        }
        disk.rename(TEMPORARY_NAME, NAME);
    }

    private static int checksum(byte[] file) {
        return Checksums.of(file, Integer.BYTES, file.length - Integer.BYTES);
    }
}

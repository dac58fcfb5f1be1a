package dev.huck.runtime.storage;

import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.ReplicaIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text file {@code replica} in the folder of a replica. It copies facts from the directory of groups, so that a node can
 * start the replica while the default group has no leader. A missing or damaged file is written again from the directory.
 */
public final class ReplicaFile {
    private static final String NAME = "replica";
    private static final String TEMPORARY = "replica.tmp";
    private static final int MAX_BYTES = 1 << 10;
    private static final Pattern CONTENT = Pattern.compile("""
            group ([\\w-]+)
            id (\\d{1,18})
            kind ([\\w-]+)
            replica (\\d{1,18})
            founder (true|false)
            cluster ([0-9a-f]{1,16})
            crc32c \\w+
            """);

    private ReplicaFile() {}

    /** Returns the replica's identity; null if the file is missing or damaged. */
    public static @Nullable ReplicaIdentity read(Disk disk) throws IOException {
        if (!disk.list("").contains(NAME)) {
            return null;
        }
        try (Disk.File file = disk.open(NAME)) {
            byte[] bytes = new byte[(int) Math.min(MAX_BYTES, file.length())];
            Matcher content = FileReads.tryReadFully(file, 0, bytes, 0, bytes.length)
                    ? CONTENT.matcher(new String(bytes, StandardCharsets.US_ASCII))
                    : null;
            if (content == null || !content.matches()) {
                return null;
            }
            ReplicaIdentity identity = new ReplicaIdentity(
                    content.group(1),
                    Long.parseLong(content.group(2)),
                    content.group(3),
                    Long.parseLong(content.group(4)),
                    Boolean.parseBoolean(content.group(5)),
                    Long.parseUnsignedLong(content.group(6), 16));
            return Arrays.equals(bytes, encode(identity)) ? identity : null;
        }
    }

    /** Writes the file, which is durable on return. */
    public static void write(Disk disk, ReplicaIdentity identity) throws IOException {
        disk.replace(NAME, TEMPORARY, encode(identity));
    }

    /** Deletes the file durably, so that no start opens a folder whose deletion was interrupted. */
    public static void delete(Disk disk) throws IOException {
        disk.delete(NAME);
        disk.forceFolder("");
    }

    private static byte[] encode(ReplicaIdentity identity) {
        String text = "group " + identity.group() + "\nid " + identity.groupId() + "\nkind " + identity.kind()
                + "\nreplica " + identity.number() + "\nfounder " + identity.isFounder() + "\ncluster "
                + Long.toHexString(identity.homeClusterId()) + "\n";
        int checksum = Checksums.of(text.getBytes(StandardCharsets.US_ASCII), 0, text.length());
        return (text + "crc32c " + Integer.toHexString(checksum) + "\n").getBytes(StandardCharsets.US_ASCII);
    }
}

package dev.huck.raft.api.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Identifies the current boot of the operating system. If the boot id has not changed since a write, the written data
 * still exists, even if it was not synced and the process was killed.
 */
public final class BootId {
    private static final Path FILE = Path.of("/proc/sys/kernel/random/boot_id");

    /**
     * A system property that overrides the operating system's boot id, as the environment variable {@code HUCK_BOOT_ID}
     * does.
     */
    private static final String PROPERTY = "huck.boot.id";

    private static final String VARIABLE = "HUCK_BOOT_ID";

    private BootId() {}

    /**
     * Returns the boot id.
     *
     * @return the id, which changes with each boot; empty if unknown
     */
    public static String current() {
        String given = System.getProperty(PROPERTY, System.getenv(VARIABLE));
        if (given != null) {
            return given.trim();
        }
        try {
            return Files.readString(FILE).trim();
        } catch (IOException | SecurityException e) {
            return "";
        }
    }
}

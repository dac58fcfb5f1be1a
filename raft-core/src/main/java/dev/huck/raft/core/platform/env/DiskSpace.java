package dev.huck.raft.core.platform.env;

import java.io.IOException;

/**
 * Used and free disk space, in bytes.
 *
 * @param used size of the node's directory
 * @param free space available to this process
 * @param total size of the file system
 */
public record DiskSpace(long used, long free, long total) {

    /** Measures disk space. */
    public interface DiskSpaceMeter {

        /**
         * Measures the disk space now, by reading the node's directory.
         *
         * @throws IOException if they can't be determined now
         */
        DiskSpace measure() throws IOException;
    }
}

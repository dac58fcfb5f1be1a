package dev.huck.runtime.env;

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

        /** Returns {@link DiskSpace#free}, cheaply enough to be called for each block of a file. */
        default long freeBytes() throws IOException {
            return measure().free();
        }

        /** Returns {@link DiskSpace#total} as cheaply; 0 if the file system does not tell. */
        default long totalBytes() throws IOException {
            return measure().total();
        }
    }
}

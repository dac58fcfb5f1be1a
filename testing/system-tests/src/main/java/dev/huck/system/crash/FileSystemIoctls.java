package dev.huck.system.crash;

import java.io.IOException;
import java.nio.file.Path;
import jnr.constants.platform.Errno;
import jnr.ffi.LastError;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Runtime;

/** The Linux ioctls that shut down, freeze and thaw a mounted file system, for which Java has no API. */
final class FileSystemIoctls {
    /** The shutdown flag that discards all unwritten data, including the journal. */
    private static final int NO_LOG_FLUSH = 2;

    // Request numbers from linux/fs.h, in the encoding of most architectures: direction, argument size, type, number.
    private static final long SHUTDOWN = 0x8004587DL;
    private static final long FREEZE = 0xC0045877L;
    private static final long THAW = 0xC0045878L;

    private static final LibC LIBRARY = LibraryLoader.create(LibC.class).load("c");

    private FileSystemIoctls() {}

    /** Functions of the C library. The interface is public because jnr-ffi generates its implementation at run time. */
    public interface LibC {
        int open(String path, int flags);

        int close(int file);

        int ioctl(int file, long request, int[] argument);
    }

    /** Shuts a mounted file system down at once: unsynced data is lost, and every later call fails. */
    static void shutDown(Path mount) throws IOException {
        ioctl(mount, SHUTDOWN, NO_LOG_FLUSH);
    }

    /** Flushes the file system, and then blocks all writes until it is thawed. */
    static void freeze(Path mount) throws IOException {
        ioctl(mount, FREEZE, 0);
    }

    static void thaw(Path mount) throws IOException {
        ioctl(mount, THAW, 0);
    }

    private static void ioctl(Path mount, long request, int argument) throws IOException {
        int file = LIBRARY.open(mount.toString(), 0);
        if (file < 0) {
            throw failed(mount);
        }
        try {
            if (LIBRARY.ioctl(file, request, new int[] {argument}) != 0) {
                throw failed(mount);
            }
        } finally {
            LIBRARY.close(file);
        }
    }

    private static IOException failed(Path mount) {
        int error = LastError.getLastError(Runtime.getRuntime(LIBRARY));
        return new IOException(mount + ": " + Errno.valueOf(error).description());
    }
}

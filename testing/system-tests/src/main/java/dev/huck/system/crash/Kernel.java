package dev.huck.system.crash;

import java.io.IOException;
import java.nio.file.Path;
import jnr.constants.platform.Errno;
import jnr.ffi.LastError;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Runtime;

/** What Linux does to a mounted file system when asked, and Java has no words for. */
final class Kernel {
    /** Drops everything that is not on disk, the journal too. */
    private static final int NO_LOG_FLUSH = 2;

    // Numbers of linux/fs.h, as most architectures build them: direction, size of the argument, letter, number.
    private static final long SHUTDOWN = 0x8004587DL;
    private static final long FREEZE = 0xC0045877L;
    private static final long THAW = 0xC0045878L;

    private static final C LIBRARY = LibraryLoader.create(C.class).load("c");

    private Kernel() {}

    /** Functions of the C library; public, as the code that calls them is made at run time. */
    public interface C {
        int open(String path, int flags);

        int close(int file);

        int ioctl(int file, long request, int[] argument);
    }

    /** Ends a mounted file system at once: nothing that was not synced outlives it, and every later call fails. */
    static void shutDown(Path mount) throws IOException {
        ioctl(mount, SHUTDOWN, NO_LOG_FLUSH);
    }

    /** Writes out what there is, and from then on lets whoever writes wait. */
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

package dev.huck.raft.api.spi;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Test helpers that count the operating system's file locks, and load a class a second time. */
final class FileLockProbe {
    static final Path PROC_LOCKS = Path.of("/proc/locks");

    private FileLockProbe() {}

    /** Counts the locks on a file, whichever process holds them. */
    static long countLocks(Path file) throws IOException {
        String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";
        try (Stream<String> locks = Files.lines(PROC_LOCKS)) {
            // If another process takes a lock while the list is being read, a line may appear twice with different
            // numbers.
            return locks.filter(lock -> lock.contains(inode))
                    .map(lock -> lock.substring(lock.indexOf(':')))
                    .distinct()
                    .count();
        }
    }

    /** Runs the garbage collector repeatedly, so that it closes unreachable file channels. */
    static void forceGarbageCollection() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            System.gc();
            Thread.sleep(20);
        }
    }

    /** Loads a class and its dependencies again in a separate class loader. */
    @SuppressWarnings({"resource", "ClassLoader"}) // the loader stays open while the test runs
    static Class<?> loadInNewClassLoader(Class<?> type, Class<?>... needed) throws ReflectiveOperationException {
        List<URL> places = new ArrayList<>();
        places.add(codeLocation(type));
        for (Class<?> each : needed) {
            places.add(codeLocation(each));
        }
        return new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())
                .loadClass(type.getName());
    }

    private static URL codeLocation(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }
}

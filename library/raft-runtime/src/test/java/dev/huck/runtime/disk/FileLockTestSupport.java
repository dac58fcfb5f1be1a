package dev.huck.runtime.disk;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Helpers that count the operating system's file locks, and load a second copy of a class. */
final class FileLockTestSupport {
    static final Path PROC_LOCKS = Path.of("/proc/locks");

    private FileLockTestSupport() {}

    /** Returns the number of locks that any process holds on a file. */
    static long countLocksOn(Path file) throws IOException {
        String inode = ":" + Files.getAttribute(file, "unix:ino") + " ";
        try (Stream<String> locks = Files.lines(PROC_LOCKS)) {
            // If another process takes a lock between two reads of the list, a line is repeated under a new number.
            return locks.filter(lock -> lock.contains(inode))
                    .map(lock -> lock.substring(lock.indexOf(':')))
                    .distinct()
                    .count();
        }
    }

    /** Runs the garbage collector until it has had time to close unreachable file channels. */
    static void collectGarbage() throws InterruptedException {
        for (int i = 0; i < 10; i++) {
            System.gc();
            Thread.sleep(20);
        }
    }

    /** Loads the class again, with the classes that it needs, in a class loader of its own. */
    @SuppressWarnings({"resource", "ClassLoader"}) // the class loader stays open as long as the test runs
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

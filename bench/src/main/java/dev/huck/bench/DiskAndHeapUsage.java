package dev.huck.bench;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Measures used disk space and used heap memory. */
final class DiskAndHeapUsage {
    private DiskAndHeapUsage() {}

    /**
     * Returns the disk space that a folder uses. File lengths would overstate it for sparse files.
     *
     * @return the size in bytes
     */
    static long onDisk(Path folder) throws IOException {
        Process du = new ProcessBuilder("du", "-s", "-B1", folder.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(du.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return Long.parseLong(output.split("\\s", 2)[0]);
    }

    /**
     * The heap in use after a garbage collection.
     *
     * @return the size in bytes
     */
    static long usedHeap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}

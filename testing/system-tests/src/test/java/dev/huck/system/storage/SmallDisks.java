package dev.huck.system.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RequiredPrograms;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Small file systems in place of the data directories of a cluster's first nodes. */
final class SmallDisks {
    static final int DISK_BYTES = 128 << 20;
    private static final String BALLAST = ".other";

    private final List<Path> disks = new ArrayList<>();

    void mount(Path clusterFolder, int count) throws Exception {
        for (int i = 1; i <= count; i++) {
            Path at = Files.createDirectories(clusterFolder.resolve("node" + i).resolve("data"));
            if (run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", at.toString()) != 0) {
                RequiredPrograms.skip("a small file system can't be mounted: that needs root");
            }
            disks.add(at);
        }
    }

    List<Path> all() {
        return disks;
    }

    /** Takes all free space, as another program would. */
    void fill() throws IOException {
        for (Path disk : disks) {
            fill(disk);
        }
    }

    static void fill(Path disk) throws IOException {
        fill(disk, 0);
    }

    static void fill(Path disk, long leftBytes) throws IOException {
        byte[] block = new byte[64 << 10];
        try (OutputStream out =
                Files.newOutputStream(disk.resolve(BALLAST), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (disk.toFile().getUsableSpace() > leftBytes) {
                out.write(block);
            }
        } catch (IOException e) {
            assertTrue(String.valueOf(e.getMessage()).contains("No space left"), e::toString);
        }
    }

    /** Gives back what {@link #fill} has taken. */
    static void free(Path disk) throws IOException {
        Files.delete(disk.resolve(BALLAST));
    }

    void unmount() throws Exception {
        for (Path disk : disks) {
            assertEquals(0, run("umount", disk.toString()));
        }
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }
}

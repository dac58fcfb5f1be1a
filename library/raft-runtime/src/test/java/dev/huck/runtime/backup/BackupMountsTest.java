package dev.huck.runtime.backup;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which backup folders count as being on a disk that is not mounted. */
class BackupMountsTest {
    @TempDir
    Path root;

    private BackupMounts system;
    private Path disk;
    private Path backups;

    @BeforeEach
    void createSystem() throws IOException {
        system = new BackupMounts(
                root.resolve("fstab"), root.resolve("mounts"), Files.createDirectory(root.resolve("data")));
        disk = Files.createDirectory(root.resolve("second disk")).toRealPath();
        backups = disk.resolve("huck/backups");
        Files.writeString(system.mounts(), "/dev/sda / ext4 rw 0 0\n");
    }

    private static String line(Path point) {
        return "/dev/sdb " + point.toString().replace(" ", "\\040") + " ext4 defaults 0 2\n";
    }

    private void assertRefused(Path folder, String remedy) {
        String message = String.valueOf(assertThrows(IOException.class, () -> system.requireMounted(folder))
                .getMessage());
        assertTrue(message.startsWith("no disk is mounted at " + disk) && message.contains(remedy), message);
    }

    @Test
    void diskOfTheSystemsTableMustBeMountedEvenAtTheFirstStart() throws IOException {
        Files.writeString(system.table(), line(disk));
        assertRefused(backups, "remove it from " + system.table());
        assertRefused(Files.createSymbolicLink(root.resolve("link"), disk).resolve("new"), "mount it");

        Files.writeString(system.mounts(), line(disk));
        assertDoesNotThrow(() -> system.requireMounted(backups));
    }

    @Test
    void diskThatTheNodeHasUsedMustStayMounted() throws IOException {
        Files.writeString(system.mounts(), line(disk));
        system.requireMounted(backups);
        Files.writeString(system.mounts(), "");
        Path record = system.directory().resolve("node.mounts");
        assertRefused(backups, "delete " + record);

        Files.delete(record);
        assertDoesNotThrow(() -> system.requireMounted(backups));
    }

    @Test
    void otherDisksDoNotMatter() throws IOException {
        Files.writeString(
                system.table(),
                "#" + line(disk) + line(disk.resolve("hu")) + line(root.toRealPath()) + "/swap none swap sw 0 0\n");
        assertDoesNotThrow(() -> system.requireMounted(backups));
    }
}

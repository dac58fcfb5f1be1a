package dev.huck.system.crash;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A node's small ext4 file system in an image file, on which a power failure can be simulated. Not thread-safe. */
final class LoopDeviceDisk implements AutoCloseable {
    private static final String BALLAST = "ballast";
    /** The last free bytes are filled block by block, because the file system needs some of them for metadata. */
    private static final long BLOCKWISE_BALLAST_BYTES = 2 << 20;

    private final Path image;
    private final Path mount;
    private boolean frozen;

    private LoopDeviceDisk(Path image, Path mount) {
        this.image = image;
        this.mount = mount;
    }

    /**
     * Creates a disk image and mounts it.
     *
     * @param folder the folder for the image file and the mount point
     * @param number distinguishes the disk from the other disks of this process
     * @param bytes the size of the disk; the image file is sparse
     * @throws IOException if the image cannot be created or mounted
     */
    static LoopDeviceDisk create(Path folder, int number, long bytes) throws IOException {
        String name = OrphanedLoopDeviceCleaner.name(number);
        LoopDeviceDisk disk = new LoopDeviceDisk(folder.resolve(name + ".img"), folder.resolve(name));
        Files.createDirectories(disk.mount);
        try (RandomAccessFile file = new RandomAccessFile(disk.image.toFile(), "rw")) {
            file.setLength(bytes);
        }
        // Reserves no blocks for root, as which the nodes run, so that a full disk is really full.
        SystemProgramRunner.run("mkfs.ext4", "-q", "-F", "-m", "0", disk.image.toString());
        disk.mount();
        return disk;
    }

    private void mount() throws IOException {
        SystemProgramRunner.run("mount", "-o", "loop", image.toString(), mount.toString());
    }

    /** Returns the node's data directory on this disk. */
    Path data() {
        return mount.resolve("data");
    }

    /** Simulates a power failure: unsynced data is lost, and running processes can no longer write to the disk. */
    void cutPower() throws IOException {
        FileSystemIoctls.shutDown(mount);
    }

    /** Remounts the disk, which replays the journal, and deletes the ballast file. No process may be using the disk. */
    void restorePower() throws IOException {
        SystemProgramRunner.run("umount", mount.toString());
        mount();
        Files.deleteIfExists(mount.resolve(BALLAST));
    }

    /** Fills all free space with a ballast file; only blocks already allocated to files stay writable. */
    void fill() throws IOException {
        Path ballast = mount.resolve(BALLAST);
        long preallocated = Files.getFileStore(mount).getUsableSpace() - BLOCKWISE_BALLAST_BYTES;
        SystemProgramRunner.run("fallocate", "-l", "" + preallocated, ballast.toString());
        try (FileChannel file = FileChannel.open(ballast, StandardOpenOption.APPEND)) {
            ByteBuffer block = ByteBuffer.allocate(4096);
            while (true) {
                file.write(block.rewind());
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
    }

    /** Freezes the file system, so that all writes block. */
    void freeze() throws IOException {
        FileSystemIoctls.freeze(mount);
        frozen = true;
    }

    /** Unfreezes the file system if it is frozen. */
    void thaw() throws IOException {
        if (frozen) {
            FileSystemIoctls.thaw(mount);
            frozen = false;
        }
    }

    /** Unmounts and deletes the disk. No process may be using the disk. */
    @Override
    public void close() throws IOException {
        SystemProgramRunner.run("umount", mount.toString());
        Files.delete(mount);
        Files.delete(image);
    }
}

package dev.huck.system.crash;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small ext4 file system of a node's own, in a file, whose power can be cut. For one thread. */
final class NodeDisk implements AutoCloseable {
    private static final String BALLAST = "ballast";
    /** Written block by block: the file system needs some of the free space itself. */
    private static final long BALLAST_ENDS_WITH = 2 << 20;

    private final Path image;
    private final Path mount;
    private boolean frozen;

    private NodeDisk(Path image, Path mount) {
        this.image = image;
        this.mount = mount;
    }

    /**
     * Makes one and mounts it.
     *
     * @param folder for the file and the place where it is mounted
     * @param number tells it from others of this process
     * @param bytes how large it is; takes only what is written of it
     * @throws IOException when that fails
     */
    static NodeDisk make(Path folder, int number, long bytes) throws IOException {
        String name = LeftDisks.name(number);
        NodeDisk disk = new NodeDisk(folder.resolve(name + ".img"), folder.resolve(name));
        Files.createDirectories(disk.mount);
        try (RandomAccessFile file = new RandomAccessFile(disk.image.toFile(), "rw")) {
            file.setLength(bytes);
        }
        // Nothing is kept for root, who runs this: a full disk is full.
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", disk.image.toString());
        disk.mount();
        return disk;
    }

    private void mount() throws IOException {
        Shell.run("mount", "-o", "loop", image.toString(), mount.toString());
    }

    /** Where a node may keep its data. */
    Path data() {
        return mount.resolve("data");
    }

    /** Takes the power away: what was not synced is gone, and whoever still runs can't write any more. */
    void cut() throws IOException {
        Kernel.shutDown(mount);
    }

    /** Gives the power back, and space; nobody may use it. The file system repairs itself by its journal. */
    void restore() throws IOException {
        Shell.run("umount", mount.toString());
        mount();
        Files.deleteIfExists(mount.resolve(BALLAST));
    }

    /** Leaves no space, but in files that are there. */
    void fill() throws IOException {
        Path ballast = mount.resolve(BALLAST);
        long most = Files.getFileStore(mount).getUsableSpace() - BALLAST_ENDS_WITH;
        Shell.run("fallocate", "-l", "" + most, ballast.toString());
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

    /** Lets whoever writes wait. */
    void freeze() throws IOException {
        Kernel.freeze(mount);
        frozen = true;
    }

    /** Ends that, if it is so. */
    void thaw() throws IOException {
        if (frozen) {
            Kernel.thaw(mount);
            frozen = false;
        }
    }

    /** Unmounts and deletes it; nobody may use it. */
    @Override
    public void close() throws IOException {
        Shell.run("umount", mount.toString());
        Files.delete(mount);
        Files.delete(image);
    }
}

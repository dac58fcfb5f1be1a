package dev.huck.simulator.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * An append-only text file that records the progress of long work. Each line is synced before the next step begins, so
 * the work can be interrupted at any time and continued. Only one process at a time can have the file open. Not
 * thread-safe.
 */
public final class ResumableRunLedgerFile implements AutoCloseable {
    private final FileChannel channel;
    private final FileLock lock;
    private final List<String> lines;

    private ResumableRunLedgerFile(FileChannel channel, FileLock lock, List<String> lines) {
        this.channel = channel;
        this.lock = lock;
        this.lines = lines;
    }

    /**
     * Opens or creates a progress file. An incomplete last line is dropped.
     *
     * @throws IOException if the file cannot be opened, or is open in another process
     */
    public static ResumableRunLedgerFile open(Path file) throws IOException {
        return open(file, false);
    }

    /**
     * Like {@link #open(Path)}, but waits while another process has the file open. For files that several processes
     * share.
     *
     * @throws IOException if the file cannot be opened, or is already open in this process
     */
    static ResumableRunLedgerFile await(Path file) throws IOException {
        return open(file, true);
    }

    private static ResumableRunLedgerFile open(Path file, boolean waits) throws IOException {
        FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = waits ? channel.lock() : channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            throw new IOException(file + " is in use by another process");
        }
        String text = Files.readString(file);
        String whole = text.substring(0, text.lastIndexOf('\n') + 1);
        channel.truncate(whole.getBytes(StandardCharsets.UTF_8).length);
        channel.position(channel.size());
        return new ResumableRunLedgerFile(channel, lock, whole.lines().toList());
    }

    /** Returns the lines that the file had when it was opened. */
    public List<String> lines() {
        return lines;
    }

    /**
     * Appends a line, which is durable when this method returns.
     *
     * @param line the text, without a line break
     */
    public void add(String line) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        lock.release();
        channel.close();
    }
}

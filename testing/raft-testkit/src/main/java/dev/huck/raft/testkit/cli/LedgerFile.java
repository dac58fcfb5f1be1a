package dev.huck.raft.testkit.cli;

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
 * A progress file. Each line is synced before the next step begins, so long work can be interrupted at any time and
 * continued. Only one process at a time can have it open. Not thread-safe.
 */
public final class LedgerFile implements AutoCloseable {
    private final FileChannel channel;
    private final FileLock lock;
    private final List<String> lines;

    private LedgerFile(FileChannel channel, FileLock lock, List<String> lines) {
        this.channel = channel;
        this.lock = lock;
        this.lines = lines;
    }

    /**
     * Opens or creates a ledger. An incomplete last line is dropped.
     *
     * @param file its path
     * @return the ledger
     * @throws IOException if that fails, or another process has it open
     */
    public static LedgerFile open(Path file) throws IOException {
        return open(file, false);
    }

    /**
     * Like {@link #open(Path)}, but waits while another process has it open. For ledgers that several processes share.
     *
     * @param file its path
     * @return the ledger
     * @throws IOException if that fails, or this process has it open
     */
    static LedgerFile await(Path file) throws IOException {
        return open(file, true);
    }

    private static LedgerFile open(Path file, boolean waits) throws IOException {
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
        return new LedgerFile(channel, lock, whole.lines().toList());
    }

    /** @return the lines that it had when it was opened */
    public List<String> lines() {
        return lines;
    }

    /**
     * Appends a line. It is durable when this returns.
     *
     * @param line without a line break
     * @throws IOException if that fails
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

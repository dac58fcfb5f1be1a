package dev.huck.tables.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * A small file that records how far the database is durable. RocksDB's recovery ends silently at a bad record of its log, and at the end of
 * a cut manifest. If it ends before this marker, the cause is damage, and not a torn write.
 *
 * <p>The file is never synced. It is written after the database is, so after a power failure it can only be behind.
 */
final class SyncMarker implements Closeable {
    static final String NAME = "SYNCED";

    /**
     * Each synced batch stores its number under the empty key, which no caller may use. RocksDB's own sequence number would not do,
     * because any compaction copies it into the manifest, where it outlives a damaged log.
     */
    private static final byte[] COUNTER_KEY = {};

    private static final String OLDEST_LOG_PROPERTY = "rocksdb.min-log-number-to-keep";
    private static final int CONTENT_BYTES = 2 * Long.BYTES;

    /** Not a channel, which an interrupt of the writing thread would close. */
    private final RandomAccessFile file;

    private Position position;

    /** The number of synced batches, and the oldest log file that the manifest still needs. */
    record Position(long batches, long oldestLog) {
        static final Position NONE = new Position(0, 0);

        static Position of(RocksDB db) throws RocksDBException {
            byte[] counter = db.get(COUNTER_KEY);
            return new Position(
                    counter == null ? 0 : ByteBuffer.wrap(counter).getLong(), db.getLongProperty(OLDEST_LOG_PROPERTY));
        }
    }

    SyncMarker(Path folder, Position recovered) throws IOException {
        file = new RandomAccessFile(folder.resolve(NAME).toFile(), "rw");
        // The first refresh then records the log of this opening.
        position = new Position(recovered.batches(), 0);
    }

    /** Returns the recorded position, or {@link Position#NONE} if the file is missing or torn. */
    static Position read(Path folder) throws IOException {
        Path path = folder.resolve(NAME);
        if (Files.notExists(path) || Files.size(path) != CONTENT_BYTES + Integer.BYTES) {
            return Position.NONE;
        }
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(path));
        Position found = new Position(content.getLong(), content.getLong());
        return Arrays.equals(content.array(), encode(found)) ? found : Position.NONE;
    }

    /** Returns a range's lower bound that leaves out the counter. */
    static byte[] afterCounter(byte[] from) {
        return from.length == 0 ? new byte[] {0} : from;
    }

    static void checkKey(byte[] key) {
        if (key.length == 0) {
            throw new IllegalArgumentException("a key must not be empty");
        }
    }

    synchronized void beforeSync(WriteBatch changes) throws RocksDBException {
        changes.put(
                COUNTER_KEY,
                ByteBuffer.allocate(Long.BYTES).putLong(position.batches() + 1).array());
    }

    synchronized void afterSync(RocksDB db) throws IOException, RocksDBException {
        write(new Position(position.batches() + 1, db.getLongProperty(OLDEST_LOG_PROPERTY)));
    }

    /** Records the flushes that have ended since the last synced batch. */
    synchronized void refresh(RocksDB db) throws IOException, RocksDBException {
        long oldestLog = db.getLongProperty(OLDEST_LOG_PROPERTY);
        if (oldestLog > position.oldestLog()) {
            write(new Position(position.batches(), oldestLog));
        }
    }

    private void write(Position next) throws IOException {
        position = next;
        file.seek(0);
        file.write(encode(next));
    }

    private static byte[] encode(Position position) {
        ByteBuffer content = ByteBuffer.allocate(CONTENT_BYTES + Integer.BYTES);
        content.putLong(position.batches()).putLong(position.oldestLog());
        CRC32C checksum = new CRC32C();
        checksum.update(content.array(), 0, CONTENT_BYTES);
        return content.putInt((int) checksum.getValue()).array();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

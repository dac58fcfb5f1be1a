package dev.huck.log.lmdb;

import dev.huck.log.lmdb.page.DamagedPageException;
import dev.huck.log.lmdb.page.LmdbDataFileChecker;
import dev.huck.log.lmdb.page.LmdbRecordSalvager;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a damaged data file before LMDB opens it, because LMDB crashes the process on certain damage. The intact
 * entries are written to a new file, which replaces the damaged file once it is complete.
 */
final class LmdbDataFileRepair {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbDataFileRepair.class);

    /** The folder in which the new data file is written. */
    static final String FOLDER = "rescued";

    /** The name under which the damaged file is kept until the next repair. */
    static final String DAMAGED_FILE_NAME = LmdbEnvironment.DATA_FILE + ".bad";

    private static final long BATCH_BYTES = 16 << 20;

    private final LmdbEnvironment target;
    private final LmdbLogState log;
    private final LmdbEntryCodec entryCodec;
    private final LmdbLogBoundsCodec endsCodec;
    private final List<SalvagedEntry> batch = new ArrayList<>();
    private long batchBytes;

    private record SalvagedEntry(long index, byte[] value) {}

    private LmdbDataFileRepair(LmdbEnvironment target, LmdbLogState log) {
        this.target = target;
        this.log = log;
        this.entryCodec = new LmdbEntryCodec(target.file());
        this.endsCodec = new LmdbLogBoundsCodec(target.file());
    }

    /**
     * Checks a store's data file before it is opened, and replaces the file if it is damaged.
     *
     * @param directory the store's directory, locked by the caller
     * @param mapSize the initial size of the memory map in bytes
     * @throws CorruptLogException if the file is so damaged that its latest content is uncertain; no file is changed
     *     then
     */
    static void repairIfDamaged(Path directory, LmdbDiskOperations disk, long mapSize) throws IOException {
        Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
        if (!Files.exists(file) && Files.exists(salvagedFile(directory))) {
            installSalvagedFile(directory, disk);
        }
        StagingDirectory.delete(directory.resolve(FOLDER));
        long lastCommit = LmdbLastTransactionFile.read(directory);
        if (!Files.exists(file) || Files.size(file) == 0) {
            if (lastCommit > 0) {
                throw new CorruptLogException(file + " is missing or empty", 0);
            }
            return;
        }
        String damage = findDamage(file, lastCommit);
        if (damage != null) {
            long kept = salvage(directory, disk, lastCommit, mapSize, damage);
            LOG.warn(
                    "{}; keeping it as {}. The {} remaining entries are in a new file",
                    damage,
                    DAMAGED_FILE_NAME,
                    kept);
        }
    }

    /** Describes the damage in a store's data file, if there is any. The file must not be open. */
    static Optional<String> findDamage(Path directory) throws IOException {
        Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
        return Files.exists(file) && Files.size(file) > 0
                ? Optional.ofNullable(findDamage(file, LmdbLastTransactionFile.read(directory)))
                : Optional.empty();
    }

    private static @Nullable String findDamage(Path file, long lastCommit) throws IOException {
        try {
            LmdbDataFileChecker.check(file, lastCommit);
            return null;
        } catch (DamagedPageException damage) {
            return file + " is damaged, or not an LMDB file: " + damage.getMessage();
        }
    }

    private static Path salvagedFile(Path directory) {
        return directory.resolve(FOLDER).resolve(LmdbEnvironment.DATA_FILE);
    }

    /** Copies the intact entries to a new data file, installs that file, and returns the number of entries. */
    private static long salvage(Path directory, LmdbDiskOperations disk, long lastCommit, long mapSize, String damage)
            throws IOException {
        Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
        Path folder = directory.resolve(FOLDER);
        long entries;
        try (LmdbRecordSalvager salvager = LmdbRecordSalvager.open(file, lastCommit)) {
            LmdbLogState log = findBounds(file, salvager);
            if (log == null) {
                throw new CorruptLogException(damage, 0);
            }
            StagingDirectory.createEmpty(folder);
            disk.syncDirectory(directory); // The folder must be durable before the files in it.
            entries = write(folder, disk, mapSize, salvager, log);
        } catch (DamagedPageException e) {
            throw new CorruptLogException(damage, 0);
        } catch (CorruptLogException e) {
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    damage
                            + "; the remaining entries could not be written to a new file, which may need as"
                            + " much space as the old one has"
                            + " (" + (Files.size(file) >> 10) + " KiB): " + e.getMessage(),
                    e);
        }
        disk.syncDirectory(folder); // Either the old or the new file must exist at any moment.
        move(disk, file, directory, DAMAGED_FILE_NAME);
        installSalvagedFile(directory, disk);
        return entries;
    }

    /**
     * Writes the new data file and returns the number of its entries. After a failure the file is deleted, because it
     * may fill the disk.
     */
    private static long write(
            Path folder, LmdbDiskOperations disk, long mapSize, LmdbRecordSalvager salvager, LmdbLogState log)
            throws IOException {
        boolean whole = false;
        try (LmdbEnvironment target = LmdbEnvironment.open(folder, disk, Durability.LOW, mapSize)) {
            LmdbDataFileRepair copy = new LmdbDataFileRepair(target, log);
            salvager.forEachRecord(copy::add);
            long entries = copy.write();
            target.sync();
            whole = true;
            return entries;
        } finally {
            if (!whole) {
                StagingDirectory.delete(folder);
            }
        }
    }

    /**
     * Moves the new data file into place. This also finishes a repair that a crash interrupted: once the old file is
     * gone, the new file is known to be complete.
     */
    private static void installSalvagedFile(Path directory, LmdbDiskOperations disk) throws IOException {
        try (LmdbLastTransactionFile number = LmdbLastTransactionFile.open(directory, disk)) {
            number.resetTo(LmdbLastTransactionFile.read(directory.resolve(FOLDER)));
        }
        move(disk, salvagedFile(directory), directory, LmdbEnvironment.DATA_FILE);
        StagingDirectory.delete(directory.resolve(FOLDER));
    }

    private static void move(LmdbDiskOperations disk, Path from, Path directory, String name) throws IOException {
        Files.move(from, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        disk.syncDirectory(directory);
    }

    /** Returns the log's bounds after the last transaction, or null if both copies of the bounds are lost. */
    private static @Nullable LmdbLogState findBounds(Path file, LmdbRecordSalvager salvager) throws IOException {
        LmdbLogBoundsCodec codec = new LmdbLogBoundsCodec(file);
        List<LmdbLogState> found = new ArrayList<>();
        salvager.forEachRecord((key, value) -> {
            if (LmdbLogBoundsCodec.isKey(key)) {
                try {
                    found.add(codec.decode(ByteBuffer.wrap(value), salvager.transaction()));
                } catch (CorruptLogException e) {
                    // The second copy of the bounds may be intact.
                }
            }
        });
        return found.isEmpty() ? null : found.get(0);
    }

    private void add(byte[] key, byte[] value) throws IOException {
        if (key.length == Long.BYTES && belongsToLog(ByteBuffer.wrap(key).getLong(), value)) {
            batch.add(new SalvagedEntry(ByteBuffer.wrap(key).getLong(), value));
            batchBytes += value.length;
            if (batchBytes > BATCH_BYTES) {
                write();
            }
        }
    }

    /**
     * Whether a salvaged record is a current entry: not truncated or compacted, and without a damaged key that would
     * overwrite another entry.
     */
    private boolean belongsToLog(long index, byte[] value) {
        try {
            long term = entryCodec.term(index, ByteBuffer.wrap(value));
            return log.terms().isKnown(index) && log.mayContain(index, term);
        } catch (CorruptLogException e) {
            return false;
        }
    }

    private long write() throws IOException {
        long entries = target.write(transaction -> {
            for (SalvagedEntry item : batch) {
                ByteBuffer key = entryCodec.key(item.index);
                if (target.entries().get(transaction, key) == null) {
                    target.entries()
                            .reserve(transaction, key, item.value.length)
                            .put(item.value);
                }
            }
            endsCodec.put(target.meta(), transaction, log);
            return target.entries().stat(transaction).entries;
        });
        batch.clear();
        batchBytes = 0;
        return entries;
    }
}

package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.testkit.log.LogStoreFaults;
import dev.huck.raft.testkit.log.StoredRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Locates and damages the pages and entries of an LMDB log, for the log store contract. */
final class LmdbFaultInjector implements LogStoreFaults {
    private static final int PAGE = 4096;
    private static final int FLAGS = 10;
    private static final Map<Integer, String> KINDS =
            Map.of(1, "branch page", 2, "leaf page", 4, "long value", 8, "first page");

    @Override
    public void damage(Path directory, LogEntry entry) throws IOException {
        Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
        byte[] bytes = Files.readAllBytes(file);
        int flipped = BitFlipper.flipAll(bytes, entry.payload());
        if (flipped == 0) {
            throw new IOException("entry " + entry.index() + " is not in " + file);
        }
        Files.write(file, bytes);
    }

    /** Returns the first, second and last page of each kind, whether in use or free, and the last-commit file. */
    @Override
    public List<StoredRecord> records(Path directory) throws IOException {
        Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        Map<String, List<StoredRecord>> pages = new TreeMap<>();
        for (int at = 0; at + PAGE <= bytes.capacity(); at += PAGE) {
            String kind = KINDS.get((int) bytes.getShort(at + FLAGS));
            if (kind != null && bytes.getLong(at) == at / PAGE) {
                List<StoredRecord> found = pages.computeIfAbsent(kind, any -> new ArrayList<>());
                if (found.size() == 3) {
                    found.remove(2);
                }
                found.add(new StoredRecord(kind, file, at, PAGE));
            }
        }
        List<StoredRecord> records = new ArrayList<>();
        pages.values().forEach(records::addAll);
        Path commit = directory.resolve(LmdbLastTransactionFile.FILE);
        records.add(new StoredRecord("last commit", commit, 0, (int) Files.size(commit)));
        return records;
    }
}

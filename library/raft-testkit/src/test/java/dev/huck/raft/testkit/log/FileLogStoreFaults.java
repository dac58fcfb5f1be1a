package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Locates and damages the records of a {@link FileLogStore}. */
record FileLogStoreFaults(@Nullable PlantedStoreBug bug) implements LogStoreFaults {
    @Override
    public void damage(Path directory, LogEntry entry) throws IOException {
        Path file = directory.resolve(FileLogStore.FILE);
        byte[] bytes = Files.readAllBytes(file);
        for (StoredRecord record : all(directory)) {
            FileLogRecord found = FileLogRecord.read(bytes, record.offset(), bug);
            if (found != null && found.kind() == FileLogRecord.ENTRY && found.index() == entry.index()) {
                bytes[(int) record.offset() + record.length() - 1] ^= 1;
            }
        }
        Files.write(file, bytes);
    }

    @Override
    public List<StoredRecord> records(Path directory) throws IOException {
        Path mark = directory.resolve(FileLogStore.MARK);
        List<StoredRecord> all = all(directory);
        List<StoredRecord> records = new ArrayList<>(all.subList(0, 3));
        records.addAll(all.subList(all.size() - 2, all.size()));
        records.add(new StoredRecord("mark", mark, 0, (int) Files.size(mark)));
        return records;
    }

    private List<StoredRecord> all(Path directory) throws IOException {
        Path file = directory.resolve(FileLogStore.FILE);
        byte[] bytes = Files.readAllBytes(file);
        List<StoredRecord> records = new ArrayList<>();
        int offset = 0;
        for (FileLogRecord record = FileLogRecord.read(bytes, 0, bug); record != null; ) {
            String kind = record.kind() == FileLogRecord.BASE ? "base" : "entry " + record.index();
            records.add(new StoredRecord(kind, file, offset, record.bytes()));
            offset += record.bytes();
            record = FileLogRecord.read(bytes, offset, bug);
        }
        return records;
    }
}

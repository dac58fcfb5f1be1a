package dev.huck.log.chronicle;

import dev.huck.log.chronicle.ChronicleRecordHeader.UnknownFormatException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.testkit.log.LogStoreFaults;
import dev.huck.raft.testkit.log.StoredRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Locates and damages the records of a Chronicle log, for the log store contract. */
final class ChronicleFaultInjector implements LogStoreFaults {
    private static final int CHRONICLES_HEADER_BYTES = 500;

    /** The size of Chronicle's length prefix before each record. */
    private static final int LENGTH_PREFIX_BYTES = 4;

    @Override
    public void damage(Path directory, LogEntry entry) throws IOException {
        int flipped = 0;
        for (ChronicleSegment segment : ChronicleSegment.list(directory)) {
            flipped += BitFlipper.flipAll(segment.file(), entry.payload());
        }
        if (flipped == 0) {
            throw new IOException("entry " + entry.index() + " is not in " + directory);
        }
    }

    /** Returns the first and last record of each type, Chronicle's file header, and the sync marker. */
    @Override
    public List<StoredRecord> records(Path directory) throws IOException {
        List<StoredRecord> records = new ArrayList<>();
        Map<ChronicleRecordType, StoredRecord> last = new EnumMap<>(ChronicleRecordType.class);
        for (ChronicleSegment segment : ChronicleSegment.list(directory)) {
            for (StoredRecord record : records(segment)) {
                if (last.put(ChronicleRecordType.valueOf(record.kind()), record) == null) {
                    records.add(record);
                }
            }
        }
        records.addAll(last.values());
        Path newest = records.get(records.size() - 1).file();
        records.add(new StoredRecord("Chronicle's header", newest, 0, CHRONICLES_HEADER_BYTES));
        Path mark = directory.resolve(ChronicleSyncMarker.FILE);
        records.add(new StoredRecord("mark", mark, 0, (int) Files.size(mark)));
        return records;
    }

    private static List<StoredRecord> records(ChronicleSegment segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment.file());
        ChronicleRecordCodec codec = new ChronicleRecordCodec(segment.key());
        List<StoredRecord> records = new ArrayList<>();
        for (int at = LENGTH_PREFIX_BYTES; at + ChronicleRecordCodec.HEADER_BYTES <= bytes.length; at++) {
            if (bytes[at + 4] == ChronicleRecordCodec.FORMAT && ChronicleRecordType.of(bytes[at + 5]) != null) {
                ChronicleRecordHeader header = header(codec, bytes, at);
                if (header != null) {
                    int length = ChronicleRecordCodec.HEADER_BYTES + header.length();
                    records.add(new StoredRecord(header.type().name(), segment.file(), at, length));
                }
            }
        }
        return records;
    }

    private static @Nullable ChronicleRecordHeader header(ChronicleRecordCodec codec, byte[] bytes, int at)
            throws IOException {
        try {
            return codec.decode(bytes, at, at - LENGTH_PREFIX_BYTES);
        } catch (UnknownFormatException e) {
            throw new IOException(e);
        }
    }
}

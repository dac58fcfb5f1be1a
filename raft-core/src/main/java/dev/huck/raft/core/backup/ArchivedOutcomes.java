package dev.huck.raft.core.backup;

import dev.huck.raft.core.model.entry.OutcomeRecord;
import dev.huck.raft.core.model.entry.RecordedOutcomes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@link OutcomeRecord}s in an archive. Each segment may have a file of them, whose name ends in {@code .outcomes}
 * instead of {@code .log}. A restore needs no such file, but checks its replay against those that exist.
 */
final class ArchivedOutcomes {
    private ArchivedOutcomes() {}

    static Path fileOf(ArchiveSegment segment) {
        String name = String.valueOf(segment.file().getFileName());
        return segment.file().resolveSibling(name.substring(0, name.lastIndexOf('.')) + ".outcomes");
    }

    /** Appends records to the file of a segment. */
    static void append(ArchiveSegment segment, List<OutcomeRecord> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        OutcomeRecord pending = records.get(0);
        for (OutcomeRecord next : records.subList(1, records.size())) {
            OutcomeRecord joined = pending.joinedWith(next);
            if (joined == null) {
                bytes.write(pending.encode());
            }
            pending = joined == null ? next : joined;
        }
        bytes.write(pending.encode());
        Path file = fileOf(segment);
        try (FileChannel channel =
                Files.exists(file) ? FileChannel.open(file, StandardOpenOption.APPEND) : ArchiveFiles.create(file)) {
            for (ByteBuffer rest = ByteBuffer.wrap(bytes.toByteArray()); rest.hasRemaining(); ) {
                channel.write(rest);
            }
        }
    }

    /** Reads each node's records of the entries from an index on. */
    static List<RecordedOutcomes> read(ArchiveFolder archive, long from) throws IOException {
        Map<Long, ArchiveSegment> starts = archive.lastSegmentsFrom(from);
        Map<Long, RecordedOutcomes> byWriter = new TreeMap<>();
        for (ArchiveSegment segment : archive.segments()) {
            boolean isNeeded = segment.first() > from || segment.equals(starts.get(segment.writer()));
            if (isNeeded && Files.exists(fileOf(segment))) {
                byWriter.computeIfAbsent(segment.writer(), writer -> new RecordedOutcomes())
                        .addAll(Files.readAllBytes(fileOf(segment)));
            }
        }
        return new ArrayList<>(byWriter.values());
    }
}

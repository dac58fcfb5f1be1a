package dev.huck.runtime.backup;

import dev.huck.runtime.entry.OutcomeRecord;
import dev.huck.runtime.entry.RecordedOutcomes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;

/**
 * The {@link OutcomeRecord}s in an archive. Each segment may have a file of them, whose name ends in {@code .outcomes}
 * instead of {@code .log}. A restore needs no such file, but checks its replay against those that exist.
 */
final class ArchivedOutcomes {
    private final Map<Long, NodeFiles> byWriter = new TreeMap<>();

    static BackupPath fileOf(ArchiveSegment segment) {
        String name = segment.file().name();
        return segment.file().resolveSibling(name.substring(0, name.lastIndexOf('.')) + ".outcomes");
    }

    /** Appends records to the file of a segment. */
    static void append(ArchiveSegment segment, List<OutcomeRecord> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        records.forEach(record -> bytes.writeBytes(record.encode()));
        BackupPath file = fileOf(segment);
        try (FileChannel channel = file.exists()
                ? FileChannel.open(file.local(), StandardOpenOption.APPEND)
                : ArchiveFiles.create(file.local())) {
            for (ByteBuffer rest = ByteBuffer.wrap(bytes.toByteArray()); rest.hasRemaining(); ) {
                channel.write(rest);
            }
        }
    }

    /**
     * Finds each node's records of the entries in a range.
     *
     * @param lastComplete the last entry that will be replayed completely
     */
    ArchivedOutcomes(ArchiveFolder archive, long from, long lastComplete) {
        Map<Long, ArchiveSegment> starts = archive.lastSegmentsFrom(from);
        for (ArchiveSegment segment : archive.segments()) {
            boolean isNeeded = segment.first() > from || segment.equals(starts.get(segment.writer()));
            if (isNeeded && fileOf(segment).exists()) {
                byWriter.computeIfAbsent(segment.writer(), writer -> new NodeFiles(new RecordedOutcomes(lastComplete)))
                        .unread
                        .add(fileOf(segment));
            }
        }
    }

    /** Returns each node's records, which {@link #advanceTo} fills. */
    List<RecordedOutcomes> byNode() {
        return byWriter.values().stream().map(node -> node.outcomes).toList();
    }

    /** Reads the records of an entry and one further file, because the results of a whole archive may not fit into the heap. */
    void advanceTo(long index) throws IOException {
        for (NodeFiles node : byWriter.values()) {
            while (node.lastIndexBeforeNewestFile < index && !node.unread.isEmpty()) {
                node.outcomes.forgetBefore(index);
                node.lastIndexBeforeNewestFile = node.outcomes.lastIndex();
                node.outcomes.addAll(node.unread.remove().readAllBytes());
            }
        }
    }

    private static final class NodeFiles {
        final RecordedOutcomes outcomes;
        final Queue<BackupPath> unread = new ArrayDeque<>();
        long lastIndexBeforeNewestFile;

        NodeFiles(RecordedOutcomes outcomes) {
            this.outcomes = outcomes;
        }
    }
}

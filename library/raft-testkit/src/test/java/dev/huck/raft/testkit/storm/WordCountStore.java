package dev.huck.raft.testkit.storm;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Counts words in a journal file, to which each commit appends one record. It can make one typical mistake. */
final class WordCountStore implements Machine, DiskState {
    enum Mistake {
        NONE,
        WRITES_WITHOUT_COMMIT,
        COMMIT_POINT_IN_SECOND_RECORD,
        COMMIT_POINT_IN_OWN_FILE,
        WRITES_ONLY_ON_CLOSE,
        ROLLBACK_KEEPS_CHANGES,
        CLEAR_KEEPS_DATA,
        SNAPSHOT_READS_LIVE_DATA,
        RESTORE_READS_TOO_MUCH,
        CHECKSUM_INCLUDES_THE_FOLDER
    }

    private final Mistake mistake;
    private final AtomicInteger openStores;
    private final Map<String, Long> counts = new TreeMap<>();
    private Map<String, Long> committed = Map.of();
    private byte[] point = {};
    private @Nullable Path folder;

    WordCountStore(Mistake mistake, AtomicInteger openStores) {
        this.mistake = mistake;
        this.openStores = openStores;
    }

    @Override
    public void command(Applier applier, Command command) {
        switch (command.name()) {
            case "add" -> applier.write(context -> add(command.string(0)), Reply::integer);
            case "remove" ->
                applier.write(context -> counts.remove(command.string(0)) == null ? 0L : 1L, Reply::integer);
            default -> throw CommandException.unknown(command);
        }
    }

    private long add(String word) throws IOException {
        long count = counts.merge(word, 1L, Long::sum);
        if (mistake == Mistake.WRITES_WITHOUT_COMMIT) {
            append(counts);
        }
        return count;
    }

    private Path file(String name) {
        if (folder == null) {
            throw new IllegalStateException("the store is not open");
        }
        return folder.resolve(name);
    }

    @Override
    public Optional<CommitPoint> open(Path path) throws IOException {
        folder = path;
        openStores.incrementAndGet();
        if (Files.exists(file("journal"))) {
            readJournal();
        }
        if (mistake == Mistake.COMMIT_POINT_IN_OWN_FILE && Files.exists(file("point"))) {
            point = Files.readAllBytes(file("point"));
        }
        counts.putAll(committed);
        return point.length == 0 ? Optional.empty() : Optional.of(CommitPoint.fromBytes(point));
    }

    /** Reads the last complete record, and removes a torn record after it. */
    private void readJournal() throws IOException {
        byte[] journal = Files.readAllBytes(file("journal"));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(journal));
        int end = 0;
        try {
            while (end < journal.length) {
                byte[] next = new byte[in.readInt()];
                in.readFully(next);
                committed = read(in);
                point = next;
                end = journal.length - in.available();
            }
        } catch (EOFException torn) {
            Files.write(file("journal"), Arrays.copyOf(journal, end));
        }
    }

    private void append(Map<String, Long> data) throws IOException {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(record);
        out.writeInt(point.length);
        out.write(point);
        write(data, out);
        Files.write(file("journal"), record.toByteArray(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Override
    public void commit(CommitPoint next) throws IOException {
        committed = new TreeMap<>(counts);
        if (mistake == Mistake.COMMIT_POINT_IN_SECOND_RECORD) {
            append(committed);
        }
        point = next.toBytes();
        if (mistake != Mistake.WRITES_ONLY_ON_CLOSE) {
            append(committed);
        }
        if (mistake == Mistake.COMMIT_POINT_IN_OWN_FILE) {
            Files.write(file("point"), point);
        }
    }

    @Override
    public void rollback() {
        if (mistake != Mistake.ROLLBACK_KEEPS_CHANGES) {
            counts.clear();
            counts.putAll(committed);
        }
    }

    @Override
    public void clear() throws IOException {
        if (mistake != Mistake.CLEAR_KEEPS_DATA) {
            counts.clear();
        }
        committed = Map.of();
        point = new byte[0];
        Files.deleteIfExists(file("journal"));
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Long> captured = mistake == Mistake.SNAPSHOT_READS_LIVE_DATA ? counts : new TreeMap<>(counts);
        return out -> write(captured, out);
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(
                mistake == Mistake.CHECKSUM_INCLUDES_THE_FOLDER
                        ? ComparableState.blocking(
                                checksum -> checksum.part("folder").add(String.valueOf(folder)))
                        : ComparableState.of(snapshot()));
    }

    @Override
    public void restore(DataInput in) throws IOException {
        counts.putAll(read(in));
        if (mistake == Mistake.RESTORE_READS_TOO_MUCH) {
            counts.putAll(read(in));
        }
    }

    @Override
    public void close() throws IOException {
        openStores.decrementAndGet();
        if (mistake == Mistake.WRITES_ONLY_ON_CLOSE) {
            append(committed);
        }
    }

    private static void write(Map<String, Long> data, DataOutput out) throws IOException {
        out.writeInt(data.size());
        for (Map.Entry<String, Long> each : data.entrySet()) {
            out.writeUTF(each.getKey());
            out.writeLong(each.getValue());
        }
    }

    private static Map<String, Long> read(DataInput in) throws IOException {
        Map<String, Long> data = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            data.put(in.readUTF(), in.readLong());
        }
        return data;
    }
}

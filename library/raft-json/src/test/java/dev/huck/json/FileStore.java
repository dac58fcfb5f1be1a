package dev.huck.json;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps named counters in one file, for services whose state is on disk. */
abstract class FileStore implements DiskState {
    final Map<String, Long> counters = new TreeMap<>();

    private Map<String, Long> committed = Map.of();
    private Path file = Path.of("");

    @Override
    public Optional<CommitPoint> open(Path folder) throws IOException {
        file = folder.resolve("counters");
        clear();
        Optional<CommitPoint> point = Optional.empty();
        if (Files.exists(file)) {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
            restore(in);
            point = Optional.of(CommitPoint.fromBytes(in.readAllBytes()));
        }
        committed = new TreeMap<>(counters);
        return point;
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(counters, new DataOutputStream(bytes));
        bytes.write(point.toBytes());
        Path next = Files.write(file.resolveSibling("next"), bytes.toByteArray());
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        committed = new TreeMap<>(counters);
    }

    private static void write(Map<String, Long> counters, DataOutput out) throws IOException {
        out.writeInt(counters.size());
        for (Map.Entry<String, Long> counter : counters.entrySet()) {
            out.writeUTF(counter.getKey());
            out.writeLong(counter.getValue());
        }
    }

    @Override
    public void rollback() {
        counters.clear();
        counters.putAll(committed);
    }

    @Override
    public void clear() {
        counters.clear();
    }

    @Override
    public Snapshot snapshot() {
        Map<String, Long> captured = new TreeMap<>(counters);
        return out -> write(captured, out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            counters.put(in.readUTF(), in.readLong());
        }
    }

    @Override
    public void close() {}
}

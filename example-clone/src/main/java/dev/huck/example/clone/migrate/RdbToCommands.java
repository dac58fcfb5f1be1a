package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.rdb.RdbStreamWriter;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts an RDB file into the commands that recreate its data. A large collection is split over many commands, so
 * that it never has to be held in memory as a whole.
 */
final class RdbToCommands implements RdbFile.RdbFileSink {
    /** Receives the generated commands. */
    interface CommandSink {
        void take(DatabaseCommand command) throws IOException;
    }

    private final ExistingDataPolicy existingData;
    private final long now;
    private final CommandSink sink;

    private int database;
    private byte[] key = {};
    private long deadline;
    private boolean isSkipped;

    /** The name of the command that adds the buffered elements. */
    private String addCommandName = "";

    private final List<Object> words = new ArrayList<>();
    private long length;

    private volatile long keys;
    private long expired;
    private int selected;

    /**
     * Creates a converter that passes its commands to the given sink.
     *
     * @param now keys that expire before this time, in milliseconds, are skipped; 0 to skip no keys
     */
    RdbToCommands(ExistingDataPolicy existingData, long now, CommandSink sink) {
        this.existingData = existingData;
        this.now = now;
        this.sink = sink;
    }

    void read(InputStream dump) throws IOException {
        RdbFile.read(dump, this);
    }

    /** Returns the number of keys converted so far. Thread-safe. */
    long keys() {
        return keys;
    }

    long expired() {
        return expired;
    }

    /**
     * Returns the database in which the replicated commands after the dump run, until one of them is a {@code SELECT}.
     */
    int selected() {
        return selected;
    }

    private void send(String name, Object... arguments) throws IOException {
        if (!isSkipped) {
            sink.take(new DatabaseCommand(database, Command.of(name, arguments)));
        }
    }

    @Override
    public void auxField(String name, String value) throws IOException {
        if (name.equals("repl-stream-db") && value.matches("\\d{1,9}")) {
            selected = RdbFile.database(Integer.parseInt(value));
        }
    }

    @Override
    public void library(byte[] source) throws IOException {
        send("function", "load", "replace", source);
    }

    @Override
    public void begin(int database, byte[] key, long deadline) throws IOException {
        this.database = database;
        this.key = key;
        this.deadline = deadline;
        isSkipped = deadline != RdbFile.NO_DEADLINE && deadline < now;
        if (existingData == ExistingDataPolicy.MERGE) {
            send("del", key);
        }
    }

    @Override
    public void string(byte[] string) throws IOException {
        send("set", key, string);
    }

    @Override
    public void element(byte[] element) throws IOException {
        add("rpush", element);
    }

    @Override
    public void member(byte[] member) throws IOException {
        add("sadd", member);
    }

    @Override
    public void field(byte[] field, byte[] value) throws IOException {
        add("hset", field, value);
    }

    @Override
    public void scored(byte[] member, double score) throws IOException {
        String text = Double.isInfinite(score)
                ? (score > 0 ? "inf" : "-inf")
                : score == (int) score ? Integer.toString((int) score) : Double.toString(score);
        add("zadd", text.getBytes(StandardCharsets.US_ASCII), member);
    }

    @Override
    public void stream(RdbStream stream) throws IOException {
        send("restore", key, 0, DumpPayload.of(out -> {
            out.writeByte(RdbType.STREAM);
            RdbStreamWriter.write(stream, out);
        }));
    }

    private void add(String name, byte[]... more) throws IOException {
        addCommandName = name;
        if (words.isEmpty()) {
            words.add(key);
        }
        for (byte[] word : more) {
            words.add(word);
            length += Integer.BYTES + word.length;
        }
        if (length >= MigrationBatchQueue.BATCH_BYTES / 2) {
            flush();
        }
    }

    private void flush() throws IOException {
        if (!words.isEmpty()) {
            send(addCommandName, words.toArray());
            words.clear();
            length = 0;
        }
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes the counter
    public void end() throws IOException {
        flush();
        if (deadline != RdbFile.NO_DEADLINE) {
            send("pexpireat", key, deadline);
        }
        if (isSkipped) {
            expired++;
        } else {
            keys++;
        }
        isSkipped = false;
    }
}

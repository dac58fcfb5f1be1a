package dev.huck.example.clone.migrate;

import dev.huck.example.clone.command.stream.StreamPieceCommand;
import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.store.HashValue;
import dev.huck.raft.api.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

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
    private final boolean hasRedis8;
    private final Set<Omission> without;
    private final CommandSink sink;
    private final Consumer<String> warnings;
    private final Set<String> skippedModuleTypes = new HashSet<>();

    private int database;
    private byte[] key = {};
    private long deadline;
    private boolean isSkipped;
    private boolean hasExpiredField;
    private boolean hasCopiedField;
    private boolean hasStreamBegun;

    /** The name of the command that adds the buffered elements. */
    private String addCommandName = "";

    private final List<Object> words = new ArrayList<>();
    private long length;

    private volatile long keys;
    private long expired;
    private int selected;
    private long completeUpToMillis;
    private boolean isAofBase;

    /**
     * Creates a converter that passes its commands to the given sink.
     *
     * @param now keys and hash fields that expire before this time, in milliseconds, are skipped; 0 to skip none
     * @param hasRedis8 see {@link RedisImportStatus#hasRedis8}
     * @param warnings receives a line for each way in which the copy differs from the RDB file
     */
    RdbToCommands(
            ExistingDataPolicy existingData,
            long now,
            boolean hasRedis8,
            Set<Omission> without,
            CommandSink sink,
            Consumer<String> warnings) {
        this.existingData = existingData;
        this.now = now;
        this.hasRedis8 = hasRedis8;
        this.without = without;
        this.sink = sink;
        this.warnings = warnings;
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

    /** Returns the dump's {@link RdbFile#COMPLETE_UP_TO}; 0 if it has none. */
    long completeUpToMillis() {
        return completeUpToMillis;
    }

    /** Whether Redis 7.0 or later wrote the RDB file as the first of several append-only files. */
    boolean isAofBase() {
        return isAofBase;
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
        } else if (name.equals(RdbFile.COMPLETE_UP_TO) && value.matches("\\d{1,18}")) {
            completeUpToMillis = Long.parseLong(value);
        } else if (name.equals("aof-base")) {
            isAofBase = value.equals("1");
        }
    }

    @Override
    public void skippedModuleData(String moduleType) {
        if (!without.contains(Omission.MODULES)) {
            throw Omission.MODULES.refusal("the dump has data of the module type " + moduleType
                    + " that belongs to no key, such as a search index, and Huck has no modules");
        } else if (skippedModuleTypes.add(moduleType)) {
            warnings.accept("left out data of the module type " + moduleType + " that belongs to no key");
        }
    }

    @Override
    public void wrongStreamLength(long stored, long entries) {
        warnings.accept("the stream '" + RdbFile.text(key) + "' of database " + database + " has the stored length "
                + stored + "; its copy has the true length " + entries);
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
        hasCopiedField = true;
        add("hset", field, value);
    }

    @Override
    public void expiringField(byte[] field, byte[] value, long fieldDeadline) throws IOException {
        if (fieldDeadline < now) {
            hasExpiredField = true;
            return;
        }
        hasCopiedField = true;
        flush(); // The earlier fields go first, because a small hash keeps the order of its fields.
        send("hsetex", key, "pxat", Math.min(fieldDeadline, HashValue.MAX_DEADLINE), "fields", 1, field, value);
    }

    @Override
    public void scored(byte[] member, double score) throws IOException {
        String text = Double.isInfinite(score)
                ? (score > 0 ? "inf" : "-inf")
                : score == (int) score ? Integer.toString((int) score) : Double.toString(score);
        add("zadd", text.getBytes(StandardCharsets.US_ASCII), member);
    }

    @Override
    public void stream(RdbStream piece) throws IOException {
        if (hasStreamBegun) {
            send(StreamPieceCommand.NAME, key, DumpPayload.of(piece));
        } else {
            send("restore", key, 0, DumpPayload.of(piece));
        }
        hasStreamBegun = true;
    }

    @Override
    public boolean acceptsStreamPieces() {
        return hasRedis8;
    }

    @Override
    public boolean acceptsStreamsOfRedis8() {
        return hasRedis8;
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
        if (isSkipped || (hasExpiredField && !hasCopiedField)) {
            expired++;
        } else {
            keys++;
        }
        isSkipped = false;
        hasExpiredField = false;
        hasCopiedField = false;
        hasStreamBegun = false;
    }
}

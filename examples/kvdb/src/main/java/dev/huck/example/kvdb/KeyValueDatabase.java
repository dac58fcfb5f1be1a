package dev.huck.example.kvdb;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.server.HuckServer;
import java.io.DataInput;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/** A state machine for keys and values that need not fit into the heap. */
public final class KeyValueDatabase implements Machine, DiskState {
    /** The store's entry with the number of keys. */
    private static final byte[] COUNT = {'c'};
    /** Prefixes each key's entry with its expiry time. Only {@code GET} has to read the value's entry too. */
    private static final byte KEY = 'k';
    /** Prefixes each key's entry with its value. */
    private static final byte VALUE = 'v';
    /** Prefixes the index of the keys that expire, sorted by time. */
    private static final byte EXPIRY = 'x';

    private static final long NEVER = Long.MAX_VALUE;
    private static final byte[] NO_EXPIRY = expiryEntry(NEVER, new byte[0]);

    /** Limits the keys that one tick removes, because commands wait meanwhile and the transaction grows. */
    private static final int MAX_EXPIRED_BYTES_PER_TICK = 16 << 10;
    /** Limits the reply of {@code KEYS}, which must fit into the heap. */
    private static final int MAX_LISTED_BYTES = 8 << 20;
    /** About what the heap needs for a listed key, beside its bytes. */
    private static final int LISTED_KEY_OVERHEAD = 32;

    private static final Pattern SECONDS = Pattern.compile("\\d{1,9}(\\.\\d{1,20})?");
    private static final List<String> QUOTES = List.of(
            "All right, then, I'll go to hell.",
            "Human beings can be awful cruel to one another.",
            "You feel mighty free and easy and comfortable on a raft.");

    private final CommandTable commands = CommandTable.builder()
            .group("kvdb")
            .write(
                    "set",
                    atLeast(2),
                    this::set,
                    spec -> spec.keys(1, 1, 1)
                            .flags("denyoom")
                            .help("Sets the value of a key.", "key", "value", "[EX seconds]")
                            .check(command -> expiry(0, command)))
            .write(
                    "del",
                    atLeast(1),
                    this::del,
                    spec -> spec.keys(1, -1, 1)
                            .flags("frees_memory")
                            .help("Deletes keys, and returns how many existed.", "key [key ...]"))
            .read("get", arity(1), this::get, spec -> spec.keys(1, 1, 1).help("Returns the value of a key.", "key"))
            .read("keys", arity(1), this::keys, spec -> spec.help("Returns the matching keys, sorted.", "pattern"))
            .read("dbsize", arity(0), this::dbsize, spec -> spec.help("Returns the number of keys."))
            .prepared(
                    "setrandquote",
                    arity(1),
                    KeyValueDatabase::chooseQuote,
                    spec -> spec.keys(1, 1, 1).help("Sets a key to a random quote.", "key"))
            .build();

    @SuppressWarnings("NullAway.Init") // The node calls open before any method that uses the store.
    private RocksStore store;
    /** The first entry of the expiry index. It is read again whenever the store's contents are replaced. */
    private byte[] firstExpiry = NO_EXPIRY;

    /** Starts a node of the key-value server. */
    public static void main(String[] arguments) {
        HuckServer.of("kvdb", KeyValueDatabase::new).run(arguments);
    }

    @Override
    public void command(Applier applier, Command command) {
        commands.dispatch(applier, command);
    }

    @Override
    public CommandTable commands() {
        return commands;
    }

    private void set(WriteContext context, Command command, Reply reply) throws IOException {
        byte[] key = command.bytes(0);
        long expiry = expiry(context.nanos(), command);
        if (expiry != NEVER && !context.isTimeConfirmed()) {
            // A correction of the time would end the key early, and moving all deadlines on disk is too much for one
            // step.
            throw new CommandException("ERR no key can get an expiry while the clocks disagree or have just jumped");
        }
        byte[] previous = store.get(entry(KEY, key));
        if (previous == null) {
            store.put(COUNT, toBytes(count() + 1));
        } else {
            removeExpiry(toLong(previous), key);
        }
        store.put(entry(KEY, key), toBytes(expiry));
        store.put(entry(VALUE, key), command.bytes(1));
        addExpiry(expiry, key);
        reply.ok();
    }

    /** Returns the time at which the key of a {@code SET} expires. */
    private static long expiry(long now, Command set) {
        if (set.count() == 2) {
            return NEVER;
        }
        if (set.count() != 4 || !set.is(2, "EX")) {
            throw new CommandException("ERR syntax error: after the value, SET takes only EX seconds");
        }
        String seconds = set.string(3);
        long nanos = SECONDS.matcher(seconds).matches()
                ? new BigDecimal(seconds).movePointRight(9).longValue()
                : 0;
        if (nanos == 0) {
            throw new CommandException("ERR EX takes seconds above 0 and below a billion, such as 60 or 0.5");
        }
        return now + nanos;
    }

    /** Runs on the client's node alone, so the choice need not be deterministic. Only the {@code SET} is replicated. */
    private static Command chooseQuote(Caller caller, Command command) {
        String quote = QUOTES.get(ThreadLocalRandom.current().nextInt(QUOTES.size()));
        return Command.of("set", command.bytes(0), quote);
    }

    private void del(WriteContext context, Command command, Reply reply) throws IOException {
        int deleted = 0;
        for (int i = 0; i < command.count(); i++) {
            byte[] key = command.bytes(i);
            byte[] expiry = store.get(entry(KEY, key));
            if (expiry != null) {
                remove(toLong(expiry), key);
                deleted += context.isPast(toLong(expiry)) ? 0 : 1;
            }
        }
        reply.integer(deleted);
    }

    private void remove(long expiry, byte[] key) throws IOException {
        store.put(COUNT, toBytes(count() - 1));
        store.delete(entry(KEY, key));
        store.delete(entry(VALUE, key));
        removeExpiry(expiry, key);
    }

    private void get(ReadContext context, Command command, Reply reply) throws IOException {
        byte[] key = command.bytes(0);
        byte[] expiry = store.get(entry(KEY, key));
        reply.value(expiry == null || context.isPast(toLong(expiry)) ? null : store.get(entry(VALUE, key)));
    }

    private void keys(ReadContext context, Command command, Reply reply) throws IOException {
        KeyPattern pattern = new KeyPattern(command.bytes(0));
        List<byte[]> found = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        byte[] prefix = entry(KEY, pattern.prefix());
        store.scan(prefix, prefix, (entry, expiry) -> {
            byte[] key = Arrays.copyOfRange(entry, 1, entry.length);
            if (pattern.matches(key) && !context.isPast(toLong(expiry))) {
                found.add(key);
                bytes.addAndGet((long) key.length + LISTED_KEY_OVERHEAD);
            }
            return bytes.get() <= MAX_LISTED_BYTES;
        });
        if (bytes.get() > MAX_LISTED_BYTES) {
            throw new CommandException("ERR too many keys match for one reply; use a narrower pattern");
        }
        reply.value(found);
    }

    private void dbsize(ReadContext context, Command command, Reply reply) throws IOException {
        reply.integer(count());
    }

    private long count() throws IOException {
        byte[] count = store.get(COUNT);
        return count == null ? 0 : toLong(count);
    }

    @Override
    public long nextTick() {
        return ByteBuffer.wrap(firstExpiry).getLong(1);
    }

    @Override
    public void tick(WriteContext context) throws IOException {
        int bytes = 0;
        while (bytes < MAX_EXPIRED_BYTES_PER_TICK && context.isPast(nextTick())) {
            bytes += firstExpiry.length;
            remove(nextTick(), Arrays.copyOfRange(firstExpiry, 1 + Long.BYTES, firstExpiry.length));
        }
    }

    private void addExpiry(long expiry, byte[] key) throws IOException {
        if (expiry != NEVER) {
            byte[] entry = expiryEntry(expiry, key);
            store.put(entry, new byte[0]);
            if (Arrays.compareUnsigned(entry, firstExpiry) < 0) {
                firstExpiry = entry;
            }
        }
    }

    private void removeExpiry(long expiry, byte[] key) throws IOException {
        if (expiry != NEVER) {
            byte[] entry = expiryEntry(expiry, key);
            store.delete(entry);
            if (Arrays.equals(entry, firstExpiry)) {
                // A scan from the start of the index would step over the tombstones of all earlier entries.
                findFirstExpiry(entry);
            }
        }
    }

    private void findFirstExpiry(byte... from) throws IOException {
        firstExpiry = NO_EXPIRY;
        store.scan(new byte[] {EXPIRY}, from, (entry, empty) -> {
            firstExpiry = entry;
            return false;
        });
    }

    @Override
    public Optional<CommitPoint> open(Path folder) throws IOException {
        store = RocksStore.open(folder);
        findFirstExpiry(EXPIRY);
        return store.commitPoint();
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        store.commit(point);
    }

    @Override
    public void rollback() throws IOException {
        store.rollback();
        findFirstExpiry(EXPIRY);
    }

    @Override
    public void clear() throws IOException {
        store.clear();
        firstExpiry = NO_EXPIRY;
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot();
    }

    /** Lets the replicas compare their states. The node commits first, and equal entries give equal snapshots. */
    @Override
    public Optional<ComparableState> comparableState() {
        return Optional.of(ComparableState.of(snapshot()));
    }

    @Override
    public void restore(DataInput in) throws IOException {
        store.restore(in);
        findFirstExpiry(EXPIRY);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    private static byte[] entry(byte prefix, byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(prefix).put(key).array();
    }

    private static byte[] expiryEntry(long expiry, byte[] key) {
        return ByteBuffer.allocate(1 + Long.BYTES + key.length)
                .put(EXPIRY)
                .putLong(expiry)
                .put(key)
                .array();
    }

    private static byte[] toBytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private static long toLong(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }
}

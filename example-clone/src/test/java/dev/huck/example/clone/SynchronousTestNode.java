package dev.huck.example.clone;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.harness.RecordedReply;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Mutation;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.internal.MissingArgumentException;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.redis.RedisCaller;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.redis.RedisReadContext;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A test node that runs a state machine without a cluster. Like the engine, it first routes a command and then, for a
 * write, applies the command from its encoded bytes. The clock advances only when a test advances it, and blocking
 * commands time out immediately.
 */
final class SynchronousTestNode implements TestCommandSender {
    private static final long NANOS = 1_000_000;

    private final Machine machine;
    private final List<LoggedCommand> log = new ArrayList<>();
    private final TestClient client = new TestClient();
    /** The leader's clock. The replicated time catches up with this clock only when an entry is written. */
    private long clock = 1_000_000_000_000L * NANOS;

    private final List<String> published = new ArrayList<>();
    private final List<Supplier<Command>> proposed = new ArrayList<>();
    private @Nullable Supplier<List<Command>> pushBack;
    private @Nullable Command deliveryAck;
    private @Nullable Command claim;
    private long written;
    private int version = CommandVersionGate.REDIS_7_4_VERSION;
    private boolean hasJustStarted;
    /** The bytes that the last command saved with {@code keep}. */
    private byte[] note = {};

    /** A log entry with an encoded command. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record LoggedCommand(long index, byte[] command, long nanos, int version) {}

    SynchronousTestNode(Machine machine) {
        this.machine = machine;
    }

    /** Returns the log entries written so far. */
    List<LoggedCommand> log() {
        return log;
    }

    /** Returns the messages published since the previous call, each as its channel, a space and its content. */
    List<String> published() {
        List<String> all = List.copyOf(published);
        published.clear();
        return all;
    }

    /** Sets the command version that all members support. */
    void version(int inUse) {
        version = inUse;
        machine.capability(SchemaAware.class).ifPresent(aware -> aware.setVersionInUse(inUse, ""));
    }

    /** Sends the write that must precede the last reply. */
    Result claim() {
        return connect().ask(Objects.requireNonNull(claim)).result();
    }

    /** Runs a blocking command as if a write had woken it. */
    Result wake(Command command) {
        ByteBuffer entry = ByteBuffer.allocate(command.encodedLength());
        command.encode(entry);
        written = Math.max(written + 1, clock);
        return Objects.requireNonNull(run(new LoggedCommand(log.size() + 1, entry.array(), written, version), false))
                .result();
    }

    /** Simulates a node that has just started and does not know the cluster's command version while routing. */
    void hasJustStarted() {
        hasJustStarted = true;
    }

    /** Returns the leader's clock, in milliseconds. */
    long clock() {
        return clock / NANOS;
    }

    void advanceClock(long millis) {
        clock += millis * NANOS;
    }

    /** Ticks the state machine until no more work is due, and returns the number of ticks. */
    int tick() {
        int ticks = 0;
        while (machine.nextTick() <= clock) {
            append(new byte[0]);
            ticks++;
        }
        return ticks;
    }

    /** Simulates that the reply to the last pop was not delivered. Returns the results of the push-back commands. */
    List<Result> pushBack() {
        return Objects.requireNonNull(pushBack).get().stream()
                .map(write -> connect().ask(write).result())
                .toList();
    }

    /** Confirms that the reply to the last pop has reached its client. */
    void confirm() {
        connect().ask(Objects.requireNonNull(deliveryAck));
    }

    /** Applies the writes that reads have proposed. */
    void sendProposed() {
        proposed.forEach(write -> connect().ask(write.get()));
        proposed.clear();
    }

    /** Sets the leader's clock, in milliseconds. */
    void clock(long millis) {
        clock = millis * NANOS;
    }

    @Override
    public Result send(String name, Object... arguments) {
        return send(Command.of(name, arguments));
    }

    Result send(Command command) {
        return ask(command).result();
    }

    RecordedReply ask(Command command) {
        return client.ask(command);
    }

    /** Opens another client connection to this node. */
    TestClient connect() {
        return new TestClient();
    }

    private RecordedReply append(byte[] command) {
        written = Math.max(written + 1, clock);
        LoggedCommand entry = new LoggedCommand(log.size() + 1, command, written, version);
        log.add(entry);
        return apply(entry);
    }

    /** Applies a log entry without routing it, as during a replay of the log. */
    RecordedReply apply(LoggedCommand entry) {
        if (entry.command.length == 0) {
            if (machine.nextTick() <= entry.nanos) {
                CommandPass.quietly(() -> machine.tick(new CommandPass(new RecordedReply(), Caller.NONE, entry)));
            }
            return new RecordedReply();
        }
        RecordedReply first = run(entry, true);
        return first == null ? Objects.requireNonNull(run(entry, false)) : first;
    }

    private @Nullable RecordedReply run(LoggedCommand entry, boolean mayWait) {
        RecordedReply reply = new RecordedReply();
        CommandPass pass = new CommandPass(reply, Caller.NONE, entry);
        pass.mayWait = mayWait;
        pass.hasWaited = !mayWait;
        try {
            machine.command(pass, Command.decode(ByteBuffer.wrap(entry.command)));
        } catch (CommandException e) {
            return RecordedReply.error(e);
        }
        return pass.waits ? null : reply;
    }

    /** Takes a snapshot and returns its bytes. */
    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    static SynchronousTestNode restored(byte[] snapshot) throws IOException {
        return restore(snapshot, new CloneMachine());
    }

    static SynchronousTestNode restore(byte[] snapshot, CloneMachine machine) throws IOException {
        machine.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return new SynchronousTestNode(machine);
    }

    /** A client connection, with the state that the state machine attaches to it. */
    final class TestClient extends Caller.Unknown implements RedisCaller, TestCommandSender {
        private @Nullable Object attachment;
        private int database;

        @Override
        public int database() {
            return database;
        }

        @Override
        public @Nullable Object attachment() {
            return attachment;
        }

        @Override
        public void attach(@Nullable Object value) {
            attachment = value;
        }

        @Override
        public void propose(Command write) {
            connect().ask(write);
        }

        @Override
        public int version() {
            return hasJustStarted ? 0 : version;
        }

        @Override
        public Result send(String name, Object... arguments) {
            return ask(Command.of(name, arguments)).result();
        }

        RecordedReply ask(Command command) {
            RecordedReply reply = new RecordedReply();
            if (command.name().equals("select")
                    && command.count() == 1
                    && !RedisHooks.of(machine).takes(this, command)) {
                try {
                    database = NumericArguments.database(command, 0); // On a real node the transport handles SELECT.
                } catch (CommandException e) {
                    return RecordedReply.error(e);
                }
                reply.ok();
                return reply;
            }
            CommandPass routing =
                    new CommandPass(reply, this, new LoggedCommand(log.size(), new byte[0], written, version));
            try {
                machine.command(routing, command);
                if (routing.work != null) {
                    return ask(routing.work.call());
                }
            } catch (CommandException | MissingArgumentException e) {
                return RecordedReply.error(e);
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            if (routing.other != null) {
                return ask(routing.other);
            }
            if (routing.readsEarly) {
                // The read depends on the current time, so that time must be written to the log first.
                append(new byte[0]);
                reply = new RecordedReply();
                new CommandPass(reply, this, new LoggedCommand(log.size(), new byte[0], written, version))
                        .read(routing.reader, routing.argument);
            }
            if (!routing.isWrite) {
                return reply;
            }
            ByteBuffer entry = ByteBuffer.allocate(command.encodedLength());
            command.encode(entry);
            return append(entry.array());
        }

        @Override
        public boolean isAtShardPort() {
            return false;
        }

        @Override
        public CompletionStage<Result> info(List<String> sections) {
            return CompletableFuture.completedFuture(new Result.Error("ERR INFO needs a client's connection"));
        }

        @Override
        public boolean holds(long bytes) {
            return true;
        }
    }

    /**
     * The context for a read. It hides the {@code WriteContext} interface, so that the read is not mistaken for a
     * write.
     */
    private final class ReadOnlyContext implements RedisReadContext {
        private final CommandPass pass;

        ReadOnlyContext(CommandPass pass) {
            this.pass = pass;
        }

        @Override
        public long index() {
            return pass.index();
        }

        @Override
        public long nanos() {
            return pass.nanos();
        }

        @Override
        public long clock() {
            return pass.clock();
        }

        @Override
        public boolean isPast(long nanos) {
            return pass.isPast(nanos);
        }

        @Override
        public void propose(Duration delay, Supplier<Command> write) {
            proposed.add(write);
        }

        @Override
        public long appliedNanos() {
            return nanos();
        }

        @Override
        public long leadNanos() {
            return 0;
        }

        @Override
        public void countLookup(boolean isHit) {}

        @Override
        public boolean isNoTouch() {
            return false;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private final class CommandPass extends StandaloneWriteContext implements RedisApplier {
        private final RecordedReply reply;
        private final Caller caller;
        private final LoggedCommand entry;
        private final RandomGenerator random;
        private boolean isWrite;
        private boolean readsEarly;
        private boolean mayWait;
        private boolean isDeclared;
        private boolean waits;
        private boolean hasWaited;
        private @Nullable Command other;
        private @Nullable Callable<Command> work;
        private @Nullable ReadHandler reader;
        private @Nullable Command argument;

        CommandPass(RecordedReply reply, Caller caller, LoggedCommand entry) {
            this.reply = reply;
            this.caller = caller;
            this.entry = entry;
            this.random = new SplittableRandom(entry.nanos);
        }

        private boolean isReplicated() {
            return caller == Caller.NONE;
        }

        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public void replace(Command instead) {
            other = instead;
        }

        @Override
        public void prepare(Callable<Command> preparation) {
            work = preparation;
        }

        @Override
        public <R> void write(Mutation<R> mutate, Responder<R> respond) {
            isWrite = true;
            if (isReplicated()) {
                quietly(() -> respond.respond(reply, mutate.apply(this)));
            }
        }

        @Override
        public void write(WriteHandler handler, Command command) {
            isWrite = true;
            if (isReplicated()) {
                quietly(() -> handler.run(this, command, reply));
            }
        }

        @Override
        public <R> void read(Query<R> query, Responder<R> respond) {
            mustNotBeReplicated();
            quietly(() -> respond.respond(reply, query.apply(this)));
        }

        @Override
        public void read(ReadHandler handler, Command command) {
            mustNotBeReplicated();
            reader = handler;
            argument = command;
            quietly(() -> handler.run(new ReadOnlyContext(this), command, reply));
        }

        @Override
        public void reply(Consumer<Reply> respond) {
            mustNotBeReplicated();
            respond.accept(reply);
        }

        private void mustNotBeReplicated() {
            if (isReplicated()) {
                throw new AssertionError("an entry that does not write");
            }
        }

        @Override
        public void writeOrWait(WriteHandler handler, Command command) {
            isDeclared = true;
            write(handler, command);
        }

        @Override
        public boolean await(Duration timeout, byte[]... topics) {
            waits = mayWait && isDeclared;
            return waits;
        }

        @Override
        public void ifUndelivered(Supplier<List<Command>> writes) {
            pushBack = writes;
        }

        @Override
        public boolean beforeDelivery(Command write) {
            claim = write;
            return true;
        }

        @Override
        public boolean ifDelivered(Command write) {
            deliveryAck = write;
            return true;
        }

        private interface IoAction {
            void run() throws IOException;
        }

        private static void quietly(IoAction body) {
            try {
                body.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void publish(byte[] channel, byte[] message) {
            published.add(new String(channel, StandardCharsets.ISO_8859_1) + " "
                    + new String(message, StandardCharsets.ISO_8859_1));
        }

        @Override
        public void keep(byte[] kept) {
            note = kept.clone();
        }

        @Override
        public byte[] kept() {
            return note.clone();
        }

        @Override
        public boolean hasWaited() {
            return hasWaited;
        }

        @Override
        public long index() {
            return entry.index;
        }

        @Override
        public long nanos() {
            return entry.nanos;
        }

        @Override
        public long clock() {
            return isReplicated() ? entry.nanos : Math.max(entry.nanos, clock);
        }

        @Override
        public boolean isPast(long nanos) {
            readsEarly |= nanos > entry.nanos && nanos <= clock();
            return nanos <= clock();
        }

        @Override
        public int version() {
            return entry.version;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public void readHere(ReadHandler handler, Command command) {
            read(handler, command);
        }

        @Override
        public void takeOver(Function<ByteConnection, ByteHandler> opener) {
            throw new IllegalStateException("allowed only while a command is being routed");
        }
    }
}

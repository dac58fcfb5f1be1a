package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.harness.RecordedReply;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Mutation;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import dev.huck.raft.api.command.KeySpec;
import dev.huck.raft.api.internal.MissingArgumentException;
import dev.huck.raft.api.redis.RedisApplier;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries to a clone and describes all their effects. This class also runs with the jars of the second
 * and later releases, so it may use only the API of the second release.
 */
final class LogReplayer {
    private final Machine machine;
    private final int version;

    LogReplayer(Machine machine, int version) {
        this.machine = machine;
        this.version = version;
    }

    /** Whether a node would write a command of its client to the log as it is. */
    static boolean isLoggedUnchanged(Machine router, byte[] command) {
        EntryContext routing = new LogReplayer(router, 0).new EntryContext(new Caller.Unknown(), 0, 0);
        try {
            router.command(routing, Command.decode(ByteBuffer.wrap(command)));
        } catch (CommandException | MissingArgumentException | IllegalStateException e) {
            return false; // The command is invalid, or depends on the state of a connection.
        }
        return routing.isWrite;
    }

    /**
     * Applies an entry and returns its effects. A command that blocks is tried once more and then times out.
     *
     * @param command an encoded command; empty for an entry that only advances the time
     */
    String apply(long index, long nanos, byte[] command) throws IOException {
        EntryContext context = new EntryContext(Caller.NONE, index, nanos);
        if (machine.nextTick() <= nanos) {
            machine.tick(context);
        }
        for (int attempt = 0; command.length > 0 && (attempt == 0 || context.isBlocked); attempt++) {
            context.attempt = attempt;
            context.isBlocked = false;
            context.reply = new RecordedReply();
            try {
                machine.command(context, Command.decode(ByteBuffer.wrap(command)));
            } catch (CommandException | MissingArgumentException e) {
                context.reply = RecordedReply.error(e);
            }
        }
        return context.reply.resp3Tokens() + " " + context.reply.resp2Tokens() + " " + context.effects + " next tick "
                + machine.nextTick();
    }

    byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Snapshot snapshot = machine.snapshot();
        snapshot.writeTo(new DataOutputStream(bytes));
        snapshot.discard();
        return bytes.toByteArray();
    }

    static byte[] encode(Command command) {
        ByteBuffer bytes = ByteBuffer.allocate(command.encodedLength());
        command.encode(bytes);
        return bytes.array();
    }

    private static String text(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    @SuppressWarnings("ReferenceEquality")
    private final class EntryContext extends StandaloneWriteContext implements RedisApplier {
        private final Caller caller;
        private final long index;
        private final long nanos;
        private final RandomGenerator random;
        private final List<String> effects = new ArrayList<>();
        private RecordedReply reply = new RecordedReply();
        private byte[] kept = {};
        private int attempt;
        private boolean isWrite;
        private boolean mayBlock;
        private boolean isBlocked;

        EntryContext(Caller caller, long index, long nanos) {
            this.caller = caller;
            this.index = index;
            this.nanos = nanos;
            random = new SplittableRandom(nanos);
        }

        @Override
        public void write(WriteHandler handler, Command command) {
            isWrite = true;
            try {
                if (caller == Caller.NONE) {
                    handler.run(this, command, reply);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void writeOrWait(WriteHandler handler, Command command) {
            mayBlock = true;
            write(handler, command);
        }

        @Override
        public <R> void write(Mutation<R> mutate, Responder<R> respond) {
            throw new AssertionError("the clone's commands are handlers");
        }

        @Override
        public <R> void read(Query<R> query, Responder<R> respond) {
            throw new AssertionError("the clone's commands are handlers");
        }

        @Override
        public void read(ReadHandler handler, Command command) {
            effects.add("read");
        }

        @Override
        public void reply(Consumer<Reply> respond) {
            effects.add("local reply");
        }

        @Override
        public void replace(Command other) {
            effects.add("replaced");
        }

        @Override
        public void prepare(Callable<Command> work) {
            effects.add("prepared");
        }

        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public WriteContext.Permission permission(@Nullable String user, Command command, boolean isTried) {
            CommandSpec spec = machine.commands().spec(command);
            if (spec == null) {
                return WriteContext.Permission.UNKNOWN_COMMAND;
            }
            if (user != null && isTried) { // The engine decides by the command's categories and keys.
                effects.add("categories " + new TreeSet<>(spec.allCategories()));
                for (KeySpec keys : spec.keySpecs()) {
                    Set<String> access = new TreeSet<>(keys.access());
                    if (access.contains("update")) {
                        access.removeAll(Set.of("RW", "OW")); // Either way, the command needs permission to write.
                    }
                    effects.add("keys " + access + Arrays.toString(command.keyPlaces(keys)));
                }
            }
            return WriteContext.Permission.GRANTED;
        }

        @Override
        public boolean await(Duration timeout, byte[]... topics) {
            effects.add("await " + timeout + Arrays.deepToString(topics));
            isBlocked = mayBlock && attempt < 2;
            return isBlocked;
        }

        @Override
        public boolean hasWaited() {
            return attempt > 0;
        }

        @Override
        public void keep(byte[] note) {
            kept = note.clone();
            effects.add("keep " + text(note));
        }

        @Override
        public byte[] kept() {
            return kept.clone();
        }

        @Override
        public void ifUndelivered(Supplier<List<Command>> writes) {
            writes.get().forEach(write -> effects.add("if undelivered " + text(encode(write))));
        }

        @Override
        public boolean ifDelivered(Command write) {
            effects.add("if delivered " + text(encode(write)));
            return true;
        }

        @Override
        public void signal(byte[] topic) {
            effects.add("signal " + text(topic));
        }

        @Override
        public void signalAll(byte[] topic) {
            effects.add("signal all " + text(topic));
        }

        @Override
        public void publish(byte[] channel, byte[] message) {
            effects.add("publish " + text(channel) + " " + text(message));
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long nanos() {
            return nanos;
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
        public int version() {
            return version;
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

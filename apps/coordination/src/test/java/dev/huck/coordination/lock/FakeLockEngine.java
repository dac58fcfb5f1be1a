package dev.huck.coordination.lock;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the lock feature without a cluster. Commands block, resume and are dropped as in the engine, and the test
 * controls the time. The storm tests cover the behaviour of the real engine.
 */
final class FakeLockEngine {
    static final long SECOND = 1_000_000_000L;

    /** One command of a client. */
    static final class PendingCommand {
        final Command command;
        /** The reply; null while the command is blocked. */
        @Nullable
        String answer;

        private List<String> topics = List.of();
        private long until;

        private PendingCommand(Command command) {
            this.command = command;
        }

        boolean isOpen() {
            return answer == null;
        }
    }

    private final Random random;
    /** Checks the state after each command. */
    private final Runnable check;

    LockFeature feature;
    private CommandTable table;
    private long nanos = 1_700_000_000L * SECOND;
    private long index;
    private final List<PendingCommand> waiting = new ArrayList<>();

    FakeLockEngine(long seed, Runnable check) {
        this.random = new Random(seed);
        this.check = check;
        this.feature = new LockFeature(SessionKeys.NONE, this::id);
        this.table = table(feature);
    }

    private UUID id() {
        return new UUID(random.nextLong(), random.nextLong());
    }

    private static CommandTable table(LockFeature feature) {
        CommandTable.Builder table = CommandTable.builder();
        feature.declare(table);
        return table.build();
    }

    /** Sends a command line, whose words are separated by spaces. */
    PendingCommand send(String line) {
        PendingCommand call = call(line);
        run(call, false, true);
        return call;
    }

    private PendingCommand call(String line) {
        String[] words = line.split(" ");
        Object[] arguments = new Object[words.length - 1];
        System.arraycopy(words, 1, arguments, 0, arguments.length);
        return new PendingCommand(feature.complete(Caller.NONE, Command.of(words[0], arguments)));
    }

    /** Sends a command in a context that does not allow blocking, such as a client session. */
    @Nullable
    String askWithoutBlocking(String line) {
        PendingCommand call = call(line);
        run(call, false, false);
        return call.answer;
    }

    /** Sends a command that must not block, and returns its reply. */
    String ask(String line) {
        String answer = send(line).answer;
        if (answer == null) {
            throw new AssertionError(line + " waits");
        }
        return answer;
    }

    private void run(PendingCommand call, boolean again, boolean mayWait) {
        FakeWriteContext context = new FakeWriteContext(again, mayWait);
        CapturedReply reply = new CapturedReply();
        try {
            table.run(context, call.command, reply);
            call.answer = reply.text();
        } catch (CommandException e) {
            call.answer = e.getMessage();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (context.topics.isEmpty() == (call.answer == null)) {
            throw new AssertionError("a command must either block or reply: " + call.command);
        }
        if (call.answer != null) {
            waiting.remove(call);
        } else if (!context.signals.isEmpty()) {
            throw new AssertionError("a command that blocks must not wake up other commands: " + context.signals);
        } else if (!again) {
            call.topics = context.topics;
            call.until = context.until;
            waiting.add(call);
        }
        wake(context.signals);
        check.run();
    }

    private void wake(Deque<String> signals) {
        for (String signal = signals.poll(); signal != null; signal = signals.poll()) {
            String topic = signal;
            List.copyOf(waiting).stream()
                    .filter(each -> each.topics.contains(topic) && each.isOpen())
                    .forEach(each -> run(each, true, true));
        }
    }

    /** Advances the time, and runs the ticks that the leader would write to the log. */
    void advanceSeconds(double seconds) {
        long end = nanos + (long) (seconds * SECOND);
        for (long due = due(); due <= end; due = due()) {
            nanos = Math.max(nanos + 1, due);
            tick();
        }
        nanos = end;
    }

    private long due() {
        long timeout = waiting.stream().mapToLong(call -> call.until).min().orElse(Long.MAX_VALUE);
        return Math.min(timeout, feature.nextTick());
    }

    private void tick() {
        FakeWriteContext context = new FakeWriteContext(false, false);
        feature.tick(context);
        wake(context.signals);
        List.copyOf(waiting).stream()
                .filter(call -> call.isOpen() && call.until <= nanos)
                .forEach(call -> run(call, true, false));
        check.run();
    }

    /** Sets the leader's clock forward by the given number of seconds. */
    void jumpClock(double seconds) {
        nanos += (long) (seconds * SECOND);
    }

    /** Advances the time without ticks, as when the cluster has no leader. */
    void advanceWithoutLeader(double seconds) {
        jumpClock(seconds);
    }

    /** Simulates a leader change: blocked commands fail, and their clients must retry. */
    void changeLeader() {
        waiting.forEach(call -> call.answer = "CLUSTERDOWN");
        waiting.clear();
    }

    /** Simulates that the client of a blocked command disconnects. */
    void disconnect(PendingCommand call) {
        waiting.remove(call);
        call.answer = "left";
    }

    /** Replaces the state by a copy restored from its snapshot, and checks that the copy has the same snapshot. */
    void restore() {
        byte[] before = snapshot(feature);
        LockFeature fresh = new LockFeature(SessionKeys.NONE, this::id);
        try {
            fresh.restore(new DataInputStream(new ByteArrayInputStream(before)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!Arrays.equals(before, snapshot(fresh))) {
            throw new AssertionError("a restored state has another snapshot");
        }
        feature = fresh;
        table = table(fresh);
    }

    private static byte[] snapshot(LockFeature feature) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            feature.snapshot().writeTo(new DataOutputStream(out));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private final class FakeWriteContext extends StandaloneWriteContext {
        private final boolean again;
        private final boolean mayWait;
        private final long at = ++nanos;
        private final Deque<String> signals = new ArrayDeque<>();
        private List<String> topics = List.of();
        private long until;

        FakeWriteContext(boolean again, boolean mayWait) {
            this.again = again;
            this.mayWait = mayWait;
            index++;
        }

        @Override
        public boolean await(Duration timeout, byte[]... wanted) {
            if (!mayWait) {
                return false;
            }
            until = timeout.isZero() ? Long.MAX_VALUE : at + timeout.toNanos();
            topics = Arrays.stream(wanted)
                    .map(topic -> new String(topic, StandardCharsets.UTF_8))
                    .toList();
            return true;
        }

        @Override
        public boolean hasWaited() {
            return again;
        }

        @Override
        public void signalAll(byte[] topic) {
            signals.add(new String(topic, StandardCharsets.UTF_8));
        }

        @Override
        public RandomGenerator random() {
            return random;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public long nanos() {
            return at;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }
    }
}

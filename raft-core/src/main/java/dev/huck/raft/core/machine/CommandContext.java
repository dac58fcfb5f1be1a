package dev.huck.raft.core.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Permission;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.session.WaitingCommand;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Position, time and randomness of the current command, and what it wants to happen after it. One object is reused for all
 * commands.
 */
public final class CommandContext implements WriteContext {
    /** Who waits longer waits forever. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private long index;
    private long term;
    private int ordinal;
    /** The next ordinal for a command that runs again. */
    private int next;

    private long entryStamp;
    private long nanos;
    private long seed;
    private int version = 1;
    private @Nullable RandomGenerator random;
    private boolean allowed;
    private boolean mayWait;
    private boolean hasWaited;
    private long until;
    private List<ByteBuffer> topics = List.of();
    /** Of the command that runs again, or of one that is about to wait. */
    private ByteBuffer note = WaitingCommand.NO_NOTE;

    private @Nullable Supplier<List<Command>> putBack;
    private @Nullable Command receipt;

    private final ArrayDeque<Signal> signals = new ArrayDeque<>();
    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final ToIntFunction<Message> subscribers;
    private final @Nullable Permissions permissions;

    /** Lets commands that wait for a topic run again: one after the other while they can be answered, or all of them. */
    public record Signal(ByteBuffer topic, boolean all) {}

    /** For the subscribers of a channel, or of one of Redis Cluster's shard channels. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Message(byte[] channel, byte[] content, boolean isSharded) {}

    /** For commands whose messages nobody gets. */
    public CommandContext() {
        this(message -> 0, null);
    }

    /**
     * Creates a context.
     *
     * @param subscribers counts those on this node that will get a message
     * @param permissions null where there are no users
     */
    public CommandContext(ToIntFunction<Message> subscribers, @Nullable Permissions permissions) {
        this.permissions = permissions;
        this.subscribers = subscribers;
    }

    /** Sets the version from the next command on. */
    public void version(int inUse) {
        version = inUse;
    }

    /**
     * Moves to an entry.
     *
     * @param commands how many it has; those that it lets run again are counted from there on
     * @param last the time of the last command that has run
     */
    public void enter(long toIndex, long toTerm, int commands, long stamp, long entrySeed, long last) {
        index = toIndex;
        term = toTerm;
        next = commands;
        entryStamp = stamp;
        seed = entrySeed;
        nanos = last;
    }

    /** Moves to one of the entry's commands. */
    public void moveTo(int toOrdinal) {
        ordinal = toOrdinal;
        hasWaited = false;
        note = WaitingCommand.NO_NOTE;
        // Each command of an entry has its own time, so time advances with every command.
        nanos = Math.max(entryStamp + toOrdinal, nanos + 1);
        random = null;
    }

    /** Moves to a command that runs again: with a time, an ordinal and random numbers of its own. */
    public void moveToNext(WaitingCommand waiting) {
        moveTo(next++);
        note = waiting.note();
        hasWaited = true;
    }

    /** Whether the command that runs next may wait, if it was declared so. */
    public void allowWaiting(boolean may) {
        allowed = may;
        mayWait = false;
        topics = List.of();
        putBack = null;
        receipt = null;
    }

    /** The machine has declared that this command may wait. */
    void declaredToWait() {
        mayWait = allowed;
    }

    /** The command has failed, which is its answer. */
    void failed() {
        topics = List.of();
        putBack = null;
        receipt = null;
    }

    /** What a command has signalled or published does not count if it has to wait: it has done nothing yet. */
    void forget(int earlierSignals, int earlierMessages) {
        while (signals.size() > earlierSignals) {
            signals.removeLast();
        }
        while (messages.size() > earlierMessages) {
            messages.removeLast();
        }
    }

    int signals() {
        return signals.size();
    }

    int messages() {
        return messages.size();
    }

    /** Whether the command that ran last waits for others. */
    public boolean isWaiting() {
        return !topics.isEmpty();
    }

    /** Describes the command that ran last, and waits. */
    public WaitingCommand waiting(Command command) {
        return WaitingCommand.of(new CommandId(index, ordinal), command, until, topics, note);
    }

    /** What puts back what the command that ran last has taken; null if there is nothing. */
    @Nullable
    Supplier<List<Command>> putBack() {
        return putBack;
    }

    /** What says that the reply of the command that ran last was passed on; null if nothing has to. */
    @Nullable
    Command receipt() {
        return receipt;
    }

    /** Whether something is left to do after the command. */
    public boolean hasConsequences() {
        return !signals.isEmpty() || !messages.isEmpty();
    }

    /** @return the next signal, which is removed; null for none */
    public @Nullable Signal nextSignal() {
        return signals.poll();
    }

    /** @return the next message, which is removed; null for none */
    public @Nullable Message nextMessage() {
        return messages.poll();
    }

    /** Forgets what the command wanted: its machine can't be trusted any more. */
    public void abandon() {
        signals.clear();
        messages.clear();
    }

    @Override
    public boolean await(Duration patience, byte[]... wanted) {
        if (!mayWait || wanted.length == 0 || patience.isNegative()) {
            return false;
        }
        long nanosLeft = patience.compareTo(LONGEST) < 0 ? patience.toNanos() : 0;
        until = nanosLeft <= 0 ? Long.MAX_VALUE : nanos + nanosLeft;
        topics = Arrays.stream(wanted).map(CommandContext::copy).toList();
        return true;
    }

    @Override
    public Permission permission(@Nullable String user, Command command, boolean isTried) {
        return permissions == null
                ? WriteContext.super.permission(user, command, isTried)
                : permissions.of(user, command, isTried);
    }

    @Override
    public boolean hasWaited() {
        return hasWaited;
    }

    @Override
    public void keep(byte[] kept) {
        if (!hasWaited) {
            note = copy(kept);
        }
    }

    @Override
    public byte[] kept() {
        byte[] kept = new byte[hasWaited ? note.remaining() : 0];
        note.duplicate().get(kept);
        return kept;
    }

    @Override
    public void ifUndelivered(Supplier<List<Command>> writes) {
        if (mayWait) {
            putBack = writes;
        }
    }

    @Override
    public boolean ifDelivered(Command write) {
        if (mayWait) {
            receipt = write;
        }
        return mayWait;
    }

    @Override
    public void signal(byte[] topic) {
        signals.add(new Signal(copy(topic), false));
    }

    @Override
    public void signalAll(byte[] topic) {
        signals.add(new Signal(copy(topic), true));
    }

    @Override
    public void publish(byte[] channel, byte[] message) {
        publish(new Message(channel.clone(), message.clone(), false));
    }

    @Override
    public void publish(byte[] channel, byte[] message, Reply reply) {
        publish(new Message(channel.clone(), message.clone(), false), reply);
    }

    @Override
    public void publishToShard(byte[] channel, byte[] message, Reply reply) {
        publish(new Message(channel.clone(), message.clone(), true), reply);
    }

    private void publish(Message sent, Reply reply) {
        publish(sent);
        if (allowed && reply instanceof ReplyGuard guard) {
            guard.ofThisNode(subscribers.applyAsInt(sent));
        } else {
            reply.integer(0); // All nodes keep it for retries.
        }
    }

    void publish(Message message) {
        messages.add(message);
    }

    private static ByteBuffer copy(byte[] topic) {
        return ByteBuffer.wrap(topic.clone());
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
        return term;
    }

    @Override
    public int ordinal() {
        return ordinal;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public RandomGenerator random() {
        RandomGenerator made = random;
        if (made == null) {
            made = new ReplicatedRandom(seed, ordinal);
            random = made;
        }
        return made;
    }
}

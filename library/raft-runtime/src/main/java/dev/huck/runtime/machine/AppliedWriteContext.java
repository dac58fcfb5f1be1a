package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.redis.RedisWriteContext;
import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.blocking.state.PendingSignals;
import dev.huck.runtime.entry.CommandPosition;
import dev.huck.runtime.feed.state.ReplicatedFeed;
import dev.huck.runtime.pubsub.state.PendingMessages;
import dev.huck.runtime.pubsub.state.PublishedMessage;
import dev.huck.runtime.pubsub.state.SubscriberCountTable;
import dev.huck.runtime.reply.DeterministicHash;
import dev.huck.runtime.reply.ExactlyOneReplyGuard;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the log position, time and random generator of the write that is being applied, and collects the write's
 * signals, messages and request to block. One instance is reused for all commands.
 */
public final class AppliedWriteContext implements RedisWriteContext {
    /** A blocking command with this timeout or a longer timeout blocks without a time limit. */
    private static final Duration MAX_BLOCK_TIMEOUT = Duration.ofDays(36_500);

    private long index;
    private long term;
    private int ordinal;
    /** The ordinal that the next retried blocked command gets. */
    private int nextOrdinal;

    private long entryStamp;
    private long nanos;
    private long leadNanos;
    private boolean isTimeConfirmed = true;
    private long seed;
    private int version = 1;
    private ExecutionObserver observer = new ExecutionObserver();
    private @Nullable RandomGenerator random;
    private boolean isBlockingAllowed;
    private boolean mayBlock;
    private boolean hasWaited;
    private long deadline;
    private List<ByteBuffer> topics = List.of();
    /**
     * The bytes that a blocked command keeps between its attempts; they belong to the command that is being retried or
     * is about to block.
     */
    private ByteBuffer keptBytes = BlockedCommand.NO_KEPT_BYTES;

    private @Nullable Supplier<List<Command>> pushBackWrites;
    private @Nullable Command deliveryAck;
    private @Nullable Command claim;
    private Runnable onClaim = () -> {};

    /** The reply of the running command. */
    private @Nullable ExactlyOneReplyGuard reply;

    /** The hash of the events that the current command has emitted; 0 if it has emitted none. */
    private long eventsHash;

    /** Whether the current command has taken a savepoint, and what undoes its events since; null if it has emitted none. */
    private boolean hasSavepoint;

    private @Nullable Runnable undoEvents;
    private @Nullable String emitter;

    private final PendingSignals signals;
    private final PendingMessages messages;
    private final Supplier<ReplicatedFeed> feed;
    private final ToIntFunction<PublishedMessage> subscribers;
    private final Supplier<SubscriberCountTable> clusterCounts;
    private final @Nullable ApplyTimeAclChecker permissions;

    /**
     * Creates a context for a running node.
     *
     * @param subscribers counts this node's subscribers that will receive a message
     * @param clusterCounts returns the replicated numbers of subscribers
     * @param permissions checks ACL permissions; null if there are no users
     */
    public AppliedWriteContext(
            ToIntFunction<PublishedMessage> subscribers,
            Supplier<SubscriberCountTable> clusterCounts,
            @Nullable ApplyTimeAclChecker permissions,
            PendingSignals signals,
            PendingMessages messages,
            Supplier<ReplicatedFeed> feed) {
        this.feed = feed;
        this.signals = signals;
        this.messages = messages;
        this.clusterCounts = clusterCounts;
        this.permissions = permissions;
        this.subscribers = subscribers;
    }

    /** Sets the state machine's command version for the following commands. */
    public void version(int inUse) {
        version = inUse;
    }

    /** Sets {@link #leadNanos} and {@link #isTimeConfirmed} for the following commands. */
    public void time(AppliedTime time) {
        leadNanos = time.lead();
        isTimeConfirmed = time.isConfirmed();
    }

    /**
     * Moves the context to the start of a log entry.
     *
     * @param commands the number of commands in the entry; retried blocked commands get the ordinals from this number
     *     on
     * @param last the replicated time of the previous command
     */
    public void beginEntry(long toIndex, long toTerm, int commands, long stamp, long entrySeed, long last) {
        index = toIndex;
        term = toTerm;
        nextOrdinal = commands;
        entryStamp = stamp;
        seed = entrySeed;
        nanos = last;
        messages.beginEntry();
    }

    /** Moves the context to the entry's command with the given ordinal. */
    public void moveTo(int toOrdinal) {
        ordinal = toOrdinal;
        hasWaited = false;
        keptBytes = BlockedCommand.NO_KEPT_BYTES;
        // Each command of an entry has its own time, so time advances with every command.
        nanos = Math.max(entryStamp + toOrdinal, nanos + 1);
        random = null;
        eventsHash = 0;
        emitter = null;
        hasSavepoint = false;
        undoEvents = null;
    }

    /**
     * Moves the context to a blocked command that is being retried, which gets its own time, ordinal and random
     * numbers.
     */
    public void moveToRetry(BlockedCommand waiting) {
        moveTo(nextOrdinal++);
        keptBytes = waiting.keptBytes();
        hasWaited = true;
    }

    /** Sets whether the next command may block, provided that the state machine declares it as a blocking command. */
    public void allowBlocking(boolean may) {
        isBlockingAllowed = may;
        mayBlock = false;
        topics = List.of();
        pushBackWrites = null;
        deliveryAck = null;
        claim = null;
    }

    void setReply(ExactlyOneReplyGuard guard) {
        if (reply != guard) {
            reply = guard;
        }
    }

    /** Sets the task that runs when a command calls {@link #beforeDelivery}. */
    public void onClaim(Runnable task) {
        onClaim = task;
    }

    /** Records that the state machine has declared the current command as a blocking command. */
    void markBlockingCommand() {
        mayBlock = isBlockingAllowed;
    }

    /**
     * Records that the current command has failed, so that it neither blocks nor needs redelivery or a delivery
     * acknowledgement.
     */
    void failed() {
        topics = List.of();
        pushBackWrites = null;
        deliveryAck = null;
        claim = null;
    }

    @Override
    public Runnable savepoint() {
        Runnable discardMessages = markMessages();
        long earlierHash = eventsHash;
        hasSavepoint = true;
        undoEvents = null;
        return () -> {
            discardMessages.run();
            if (undoEvents != null) {
                undoEvents.run();
                undoEvents = null;
                eventsHash = earlierHash;
            }
        };
    }

    /** Returns a task that discards the signals and messages from now on. */
    Runnable markMessages() {
        int earlierSignals = signals.mark();
        int earlierMessages = messages.mark();
        return () -> {
            signals.rewind(earlierSignals);
            messages.rewind(earlierMessages);
        };
    }

    @Override
    public long replyBytes() {
        return reply == null ? 0 : reply.replyBytes();
    }

    /** Whether the last command has blocked. */
    public boolean isBlocked() {
        return !topics.isEmpty();
    }

    /** Returns the topics on which the last command has blocked. */
    List<ByteBuffer> topics() {
        return topics;
    }

    /** Returns the table entry for the last command, which has blocked. */
    public BlockedCommand toBlockedCommand(Command command) {
        return BlockedCommand.of(new CommandPosition(index, ordinal), command, deadline, topics, keptBytes);
    }

    /**
     * Returns the supplier of the writes that push back the elements popped by the last command; null if the command
     * registered none.
     */
    public @Nullable Supplier<List<Command>> pushBackWrites() {
        return pushBackWrites;
    }

    /**
     * Returns the write that acknowledges the delivery of the last command's reply; null if the command registered
     * none.
     */
    public @Nullable Command deliveryAck() {
        return deliveryAck;
    }

    /** Returns the write that must precede the delivery of the last command's reply; null if the command registered none. */
    public @Nullable Command claim() {
        return claim;
    }

    /** Whether signals or messages remain to be processed. */
    public boolean hasPendingEffects() {
        return !signals.isEmpty() || !messages.isEmpty();
    }

    /** Removes and returns the next signal; null if no signal remains. */
    public PendingSignals.@Nullable WakeSignal nextSignal() {
        return signals.poll();
    }

    /** Removes and returns the next message; null if no message remains. */
    public PendingMessages.@Nullable Numbered nextMessage() {
        return messages.poll();
    }

    /** Discards all pending signals and messages, because the state machine has failed. */
    public void abandon() {
        signals.clear();
        messages.rewind(0);
    }

    @Override
    public boolean await(Duration timeout, byte[]... wanted) {
        if (!mayBlock || wanted.length == 0 || timeout.isNegative()) {
            return false;
        }
        long nanosLeft = timeout.compareTo(MAX_BLOCK_TIMEOUT) < 0 ? timeout.toNanos() : 0;
        deadline = nanosLeft <= 0 ? Long.MAX_VALUE : nanos + nanosLeft;
        topics = Arrays.stream(wanted).map(AppliedWriteContext::copy).toList();
        return true;
    }

    @Override
    public WriteContext.Permission permission(@Nullable String user, Command command, boolean isTried) {
        return permissions == null
                ? (user == null ? Permission.GRANTED : Permission.COMMAND_DENIED)
                : permissions.check(user, command, isTried);
    }

    @Override
    public boolean hasWaited() {
        return hasWaited;
    }

    @Override
    public void keep(byte[] kept) {
        if (!hasWaited) {
            keptBytes = copy(kept);
        }
    }

    @Override
    public byte[] kept() {
        byte[] kept = new byte[hasWaited ? keptBytes.remaining() : 0];
        keptBytes.duplicate().get(kept);
        return kept;
    }

    @Override
    public void ifUndelivered(Supplier<List<Command>> writes) {
        if (mayBlock) {
            pushBackWrites = writes;
        }
    }

    @Override
    public boolean ifDelivered(Command write) {
        if (mayBlock) {
            deliveryAck = write;
        }
        return mayBlock;
    }

    @Override
    public boolean beforeDelivery(Command write) {
        if (mayBlock && hasWaited) {
            claim = write;
            onClaim.run();
        }
        return mayBlock && hasWaited;
    }

    @Override
    public void signal(byte[] topic) {
        signals.add(topic, false);
    }

    @Override
    public void signalAll(byte[] topic) {
        signals.add(topic, true);
    }

    @Override
    public boolean isAwaited(byte[] topic) {
        return signals.isAwaited(topic);
    }

    @Override
    public void admitEvents(String write) {
        feed.get().admit(write);
        emitter = write;
    }

    @Override
    public long emit(byte[] event) {
        ReplicatedFeed current = feed.get();
        if (!hasSavepoint) {
            current.events().dropSavepoint();
        } else if (undoEvents == null) {
            undoEvents = current.savepoint();
        }
        long position = current.append(event.clone(), term, nanos, emitter);
        eventsHash = DeterministicHash.mix(DeterministicHash.mix(eventsHash, position), event, 0, event.length);
        return position;
    }

    /** Adds the current command's events to the hash of its result, so that replicas and replays compare the events too. */
    public long withEvents(long resultHash) {
        return resultHash + eventsHash;
    }

    @Override
    public void publish(byte[] channel, byte[] message) {
        publish(new PublishedMessage(channel.clone(), message.clone(), false));
    }

    @Override
    public void publish(byte[] channel, byte[] message, Reply reply) {
        publish(new PublishedMessage(channel.clone(), message.clone(), false), reply);
    }

    @Override
    public void publishToShard(byte[] channel, byte[] message, Reply reply) {
        publish(new PublishedMessage(channel.clone(), message.clone(), true), reply);
    }

    private void publish(PublishedMessage sent, Reply reply) {
        publish(sent);
        if (isBlockingAllowed && reply instanceof ExactlyOneReplyGuard guard) {
            guard.nodeLocalInteger(receivers(sent));
        } else {
            // A session or a script may store this reply, so it must not depend on the node.
            reply.integer(clusterCounts.get().receivers(sent.channel(), sent.isSharded()));
        }
    }

    /** Counts the receivers of a message in the cluster, or on this node while a member lacks replicated counts. */
    int receivers(PublishedMessage message) {
        SubscriberCountTable counts = clusterCounts.get();
        return counts.isEnabled()
                ? counts.receivers(message.channel(), message.isSharded())
                : subscribers.applyAsInt(message);
    }

    @Override
    public void answerPubSub(Command pubsub, Reply reply) {
        SubscriberCountTable counts = clusterCounts.get();
        if (counts.isEnabled()) {
            counts.answerPubSub(pubsub, reply);
        } else {
            throw new CommandException(
                    "ERR subscribers can't be counted here until all members speak peer protocol 4: update them first");
        }
    }

    void publish(PublishedMessage message) {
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
    public long leadNanos() {
        return leadNanos;
    }

    @Override
    public boolean isTimeConfirmed() {
        return isTimeConfirmed;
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

    /** Returns the receiver of the state machine's reports for statistics. */
    public ExecutionObserver observer() {
        return observer;
    }

    /** Sets the receiver of the state machine's reports for statistics. */
    public void observer(ExecutionObserver receiver) {
        observer = receiver;
    }

    @Override
    public void countLookup(boolean isHit) {
        observer.lookedUp(isHit);
    }

    @Override
    public void ranInTransaction(Command command, @Nullable String error) {
        observer.ranInTransaction(command, error);
    }

    @Override
    public void ranInScript(Command command, int database, @Nullable String error) {
        observer.ranInScript(command, database, error);
    }

    @Override
    public long appliedNanos() {
        return nanos();
    }

    @Override
    public long clock() {
        return nanos();
    }

    @Override
    public boolean isPast(long nanos) {
        return nanos <= nanos();
    }

    @Override
    public void propose(Duration delay, Supplier<Command> write) {}

    @Override
    public boolean isNoTouch() {
        return false;
    }
}

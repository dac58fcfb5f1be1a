package dev.huck.raft.api;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The log position, time and random numbers of one replicated command. They are the same on every node. */
public interface WriteContext extends ReadContext {

    /**
     * The term of the entry.
     *
     * @return the term, from 1
     */
    long term();

    /**
     * The command's position within its log entry. (index, ordinal) identifies a command.
     *
     * @return the position, from 0
     */
    int ordinal();

    /**
     * Whether a majority of the clocks has confirmed the time. If not, the time continues from the last confirmed one, and may be
     * far from the time of day until it is {@linkplain TimeCorrection.Handler corrected}.
     *
     * @return the same on every node; false only while the clocks disagree, or have just jumped
     */
    boolean isTimeConfirmed();

    /**
     * The command version in use at this entry; the same on every node. See {@link Machine#versions}.
     *
     * @return the version, from 1; every member supported it when it was raised
     */
    int version();

    /**
     * A random generator that yields the same numbers on every node. It is seeded from the entry and the ordinal.
     *
     * @return a generator for this command only
     */
    RandomGenerator random();

    /**
     * Whether a user may run a command, according to the user's permissions at this position in the log. The answer
     * depends on the command's keys and categories, so changing those needs a new {@linkplain #version version}.
     *
     * @param user the text from {@link Caller#limitedUser}; null for a user with all permissions
     * @param command a command of the state machine, or a built-in command
     * @param isTried true if the command is about to run, so that a denial is recorded in {@code ACL LOG}; false to
     *     only query the permission
     * @return the permission, which is the same on every node
     */
    Permission permission(@Nullable String user, Command command, boolean isTried);

    /**
     * Blocks the command until a later write makes it possible; the command does not reply yet. The command runs again,
     * with the same arguments, each time that a write {@linkplain #signal signals} one of the given topics, and a last
     * time when its timeout expires. The command that has been blocked the longest runs first.
     *
     * <p>Change no data before you block; the command's signals and published messages are dropped. When the command
     * runs again, the topics and the timeout of its first call still apply, and further topics are added. A blocked command is dropped when its
     * client disconnects. After a leader change, the client's node sends the blocked command again, with the rest of its
     * timeout, and the command keeps its place in the queue.
     *
     * @param timeout the timeout, in replicated time; {@link Duration#ZERO} waits forever
     * @param topics the topics to wait for, such as the names of the keys that the command needs
     * @return true if the command is blocked: do not reply. False if the command may not block, or its timeout has
     *     expired: reply now. A command may not block if it was not declared as
     *     {@linkplain Applier#writeOrWait a blocking command}, or in a client session
     */
    boolean await(Duration timeout, byte[]... topics);

    /**
     * Whether this command is running again after it was {@linkplain #await blocked}.
     *
     * @return false when the command runs for the first time
     */
    boolean hasWaited();

    /**
     * Stores a note with a command that is about to {@linkplain #await block} for the first time, so that the command
     * can remember what it saw in the data when it runs again. The note is included in snapshots, and counts towards
     * the memory limit for blocked commands. After a leader change, a blocked command with a note is refused; blocked
     * commands without a note are sent again.
     *
     * @param note the note; the array is not retained after this method returns
     */
    void keep(byte[] note);

    /**
     * Returns the note that this command {@linkplain #keep stored} when it blocked.
     *
     * @return the note; empty if the command stored none, or has not blocked
     */
    byte[] kept();

    /**
     * Registers writes that push back the elements that this command has removed, in case its reply can't be delivered.
     * The cluster learns of a disconnect only after a short delay, so a blocked command may be served after its client
     * has gone. If the client's node can't deliver the reply, that node sends these writes, one after the other and
     * each at most once. Other commands may run before and between them.
     *
     * <p>Has no effect in contexts where the command could not {@linkplain #await block}. The reply to a
     * {@linkplain Applier#prepare prepared} command, or to a command of an in-process {@link Client}, counts as
     * delivered once the engine or that client has received it.
     *
     * @param writes supplies write commands of the state machine, which run with all permissions; use several if one
     *     command would exceed the size limit. Called only on the client's node, before the next command runs, and must
     *     not change any data
     */
    void ifUndelivered(Supplier<List<Command>> writes);

    /**
     * Requests a delivery acknowledgement: the client's node sends the given write once it has delivered the reply. A
     * node that crashes does not {@linkplain #ifUndelivered push elements back}. So a state machine that must not lose
     * an element keeps the element, and offers it again if no acknowledgement arrives in time. The client may have
     * received the element nevertheless.
     *
     * <p>A reply counts as delivered once the transport
     * has sent it, or an in-process {@link Client} has
     * received it.
     *
     * @param write a write command of the state machine, which runs with all permissions. It is retried for a minute if
     *     it fails, so it may run twice
     * @return the same on every node: false if no acknowledgement will be sent, which is the case in contexts where the
     *     command could not {@linkplain #await block}
     */
    boolean ifDelivered(Command write);

    /**
     * Holds back the reply of a command that {@linkplain #hasWaited has waited}, until the client's node has claimed it with the
     * given write. A node claims a reply only while its client is connected. So a state machine can offer an element again if no claim
     * arrives in time, and yet never hands it out twice. Call this method before you reply.
     *
     * @param write a write command of the state machine, which runs with all permissions, and may run twice. It replies 1 to release
     *     the reply; otherwise the client gets {@code UNKNOWN}
     * @return the same on every node: false if the reply is not held back, because the command has not waited or could not block
     */
    boolean beforeDelivery(Command write);

    /**
     * Returns a task that discards the {@linkplain #signal signals}, {@linkplain #publish(byte[], byte[]) messages} and
     * {@linkplain #emit events} from now on, for a command that undoes its changes.
     *
     * @return a task that can be run until this command ends, or takes another savepoint
     */
    Runnable savepoint();

    /**
     * The memory that this command's reply takes so far on its way to the client: its strings, and 64 bytes for each element. A node
     * loses a reply that exceeds its memory budget, so a command that removes data can refuse to reply that much.
     *
     * @return the same on every node
     */
    long replyBytes();

    /**
     * Reruns the commands that are {@linkplain #await blocked} on a topic, directly after this command. They run in the
     * order in which they blocked, until one of them blocks again.
     *
     * @param topic the topic
     */
    void signal(byte[] topic);

    /**
     * Like {@link #signal}, but reruns all commands blocked on the topic, even after one of them has blocked again.
     *
     * @param topic the topic
     */
    void signalAll(byte[] topic);

    /**
     * Whether a command is {@linkplain #await blocked} on a topic. A state machine can use this to skip work that only
     * blocked commands need.
     *
     * @param topic the topic
     * @return the same on every node; false only if no command is blocked on the topic
     */
    boolean isAwaited(byte[] topic);

    /**
     * Adds an event to the group's {@link Feed}. Unlike a {@linkplain #publish(byte[], byte[]) message}, an event has a position
     * and is retained, so a consumer that is not connected reads it later.
     *
     * <p>Emitting changes the replicated state: the event must be the same on every node, and it stays unless a {@link #savepoint} discards
     * it. An existing write may begin to emit only with a new {@linkplain #version version}.
     *
     * @param event the event; the array is not retained
     * @return the event's position, which is the same on every node
     */
    long emit(byte[] event);

    /**
     * Names the write whose events follow, and refuses it if the feed is full. The node does so with each command's name, so only a
     * tick that emits, or a command that carries others, needs to call this method.
     *
     * @param write the name of the work that is about to begin
     * @throws CommandException {@code FEEDFULL}, if work of this name has emitted since a named consumer's unread events have filled
     *     the feed
     */
    void admitEvents(String write);

    /**
     * Sends a message to the clients that subscribe to a channel, on every node and in log order. A client that is not
     * connected misses the message.
     *
     * @param channel the channel
     * @param message the message
     */
    void publish(byte[] channel, byte[] message);

    /** Whether a user may run a command, and if not, which permission is missing. See {@link WriteContext#permission}. */
    enum Permission {
        /** The user may run the command. */
        GRANTED,
        /** Neither the state machine nor the node declares such a command. */
        UNKNOWN_COMMAND,
        /** The user may not run this command, or has been deleted. */
        COMMAND_DENIED,
        /** The user may not access one of the command's keys. */
        KEY_DENIED,
        /** The user may not access one of the command's channels. */
        CHANNEL_DENIED
    }
}

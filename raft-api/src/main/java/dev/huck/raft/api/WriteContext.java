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
     * @return from 0
     */
    int ordinal();

    /**
     * The command version in use at this entry; the same on every node. See {@link Machine#versions}.
     *
     * @return the version, from 1; every member supported it when it was raised
     */
    default int version() {
        return 1;
    }

    /**
     * A random generator that yields the same numbers on every node. It is seeded from the entry and the ordinal.
     *
     * @return a generator for this command only
     */
    RandomGenerator random();

    /**
     * Whether a user may run a command, by the rights that the user has at this place in the log. The answer depends on the
     * command's keys and categories, so changing those needs a new {@linkplain #version version}.
     *
     * @param user from {@link Caller#limitedUser}; null for one who may do everything
     * @param command one of the machine's or the node's
     * @param isTried true if the command is about to run, so that a refusal belongs in {@code ACL LOG}; false for a question
     * @return the same on every node
     */
    default Permission permission(@Nullable String user, Command command, boolean isTried) {
        return user == null ? Permission.GRANTED : Permission.COMMAND_DENIED;
    }

    /**
     * Lets the command wait until a later one makes it possible. Nothing is replied now. The command runs again, with the
     * same arguments, each time that a write {@linkplain #signal signals} one of these topics, and a last time when its
     * patience ends. The command that has waited longest comes first.
     *
     * <p>Change no data before you wait; what the command has signalled or published is dropped. When it runs again, the topics
     * and the patience of its first call still hold. A command that waits is dropped when its client leaves. When another
     * node leads it has done nothing, and begins anew there.
     *
     * @param patience in replicated time; {@link Duration#ZERO} forever
     * @param topics such as the names of the keys that it needs
     * @return true if it waits: do not reply. False if it may not wait, or not any longer: reply now. That is so for
     *     commands that were not declared as {@linkplain Applier#writeOrWait able to wait}, in client sessions, and while a
     *     member of the cluster runs the first release of Huck
     */
    default boolean await(Duration patience, byte[]... topics) {
        return false;
    }

    /**
     * Whether this command has {@linkplain #await waited}, and runs again.
     *
     * @return false when it runs for the first time
     */
    default boolean hasWaited() {
        return false;
    }

    /**
     * Keeps a note with a command that is about to {@linkplain #await wait} for the first time: what it has seen of the data, and
     * needs to know when it runs again. The note is in snapshots too, and counts towards the limit on what may wait. When
     * another node leads, a command with a note is refused; others are sent again.
     *
     * @param note not used after this returns
     */
    default void keep(byte[] note) {}

    /**
     * What this command has {@linkplain #keep kept} when it began to wait.
     *
     * @return empty if it has kept nothing, or has not waited
     */
    default byte[] kept() {
        return new byte[0];
    }

    /**
     * Says how to put back what this command has taken. The cluster hears only after a moment that a client has left, so a command
     * may be served in between. If the client's node finds that it can't pass the reply on, it sends these writes, one after the
     * other and each at most once. Other commands may run before and between them.
     *
     * <p>Has no effect where the command could not {@linkplain #await wait}. The reply to a {@linkplain Applier#prepare
     * prepared} command, or to one of an in-process {@link Client}, counts as delivered once the engine or that client has it.
     *
     * @param writes gives commands of the machine, which run with all rights: several if one would be too long for a node to take.
     *     Called only on that node, before the next command runs, and must change nothing
     */
    default void ifUndelivered(Supplier<List<Command>> writes) {}

    /**
     * Asks for a receipt: the client's node sends this write once it has passed the reply on. A node that dies puts nothing
     * {@linkplain #ifUndelivered back}. So a machine that must not lose what it gives out keeps it, and offers it again if no
     * receipt comes in time. The client may have received it anyway.
     *
     * <p>A reply counts as passed on once the transport {@linkplain dev.huck.raft.api.spi.ClientConnection#whenSent has sent it}, or
     * an in-process {@link Client} has it.
     *
     * @param write a command of the machine, which runs with all rights. It is repeated for a minute if it fails, so it may run twice
     * @return the same on every node: false if no receipt will come, which is so where the command could not {@linkplain #await wait}
     */
    default boolean ifDelivered(Command write) {
        return false;
    }

    /**
     * Runs the commands that {@linkplain #await wait} for a topic again, directly after this one: the one that has waited
     * longest first, until one has to go on waiting.
     *
     * @param topic the topic
     */
    default void signal(byte[] topic) {}

    /**
     * Like {@link #signal}, but runs all of them, as those that have to go on waiting hold up nobody.
     *
     * @param topic the topic
     */
    default void signalAll(byte[] topic) {}

    /**
     * Sends a message to the clients that subscribe to a channel, on every node and in the order of the log. A client that
     * is not connected misses it.
     *
     * @param channel the channel
     * @param message the message
     */
    default void publish(byte[] channel, byte[] message) {}

    /**
     * Like {@link #publish(byte[], byte[])}, and replies how many clients get the message on the node that writes the reply, as
     * {@code PUBLISH} does. That number does not count as the command's result, which is the same on every node. It is 0 where the
     * reply is kept, in client sessions.
     *
     * @param channel the channel
     * @param message the message
     * @param reply takes the number
     */
    default void publish(byte[] channel, byte[] message, Reply reply) {
        publish(channel, message);
        reply.integer(0);
    }

    /**
     * Like {@link #publish(byte[], byte[], Reply)}, for the subscribers of a shard channel, as {@code SPUBLISH}.
     *
     * @param channel the shard channel
     * @param message the message
     * @param reply takes the number
     */
    default void publishToShard(byte[] channel, byte[] message, Reply reply) {
        reply.integer(0);
    }
}

package dev.huck.raft.core.contract;

import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.message.Comparison;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The machine and its clients, as the {@link Replicator} sees them. Methods hand work over and return. Any thread may
 * call, but calls whose order matters must come from one thread.
 */
public interface ReplicatedMachine {

    /**
     * Starts; from now on it may call the replicator.
     *
     * @param logged the last entry that this node had before; those up to there are no news
     */
    void start(long logged);

    /**
     * Applies committed entries; answered by {@link Replicator#applied}. Skips entries that are already applied, and
     * after a failure everything until the entries are sent again.
     *
     * @param entries in order
     * @param requests for each entry, by ordinal, the requests of this node's clients; null for none. A request is
     *     included as long as its connection may still hold it, even if it has failed meanwhile
     */
    void apply(List<LogEntry> entries, List<? extends Request @Nullable []> requests);

    /**
     * Lets reads run once the machine has applied an index.
     *
     * @param reads admitted by the leader, in the order of submission
     * @param index the read index
     * @param term the term in which they were admitted under a lease, which is rechecked after the read; 0 if a quorum
     *     confirmed them
     */
    void readReady(List<? extends Request> reads, long index, long term);

    /**
     * Reports, for reads with a bound on staleness, that everything committed at a given time is covered by an index.
     *
     * @param index the read index
     * @param at when it was requested, on this node's monotonic clock
     */
    void upToDate(long index, long at);

    /**
     * Answers requests with an error, each in its turn. Skips those that were answered meanwhile.
     *
     * @param requests of any connections
     * @param error starts with a code word; {@code TRY host:port} if another node leads, which clients are told in the words
     *     that {@code --redirect} has set
     */
    void fail(List<? extends Request> requests, String error);

    /**
     * Returns requests that no leader has accepted, because leadership is changing. They are submitted again once there
     * is one, or refused after a while.
     *
     * @param requests of any connections, in each one's order; {@link Request#willReturn} was called for each
     */
    void giveBack(List<? extends Request> requests);

    /**
     * Takes over requests that were sent to the leader of an earlier term, and have no answer. Writes among them may be in the log,
     * where this side recognizes them. The first applied entry of a later term settles that: what did not come before it never
     * will, and is given back.
     *
     * @param requests of any connections, in each one's order; {@link Request#willReturn} was called for each, and all writes
     *     have an {@linkplain Request#origin origin}
     * @param term the only one in which they can have been written
     */
    void unanswered(List<? extends Request> requests, long term);

    /**
     * Another node leads, or none.
     *
     * @param leader its address; null for none
     */
    void leads(@Nullable String leader);

    /**
     * Passes on the leader's reply to a forwarded command.
     *
     * @param request the command's
     * @param index the log index that the reply reflects
     * @param reply as recorded by the leader's node
     */
    void relayed(Request request, long index, byte[] reply);

    /**
     * Takes a snapshot of the current state; answered by {@link Replicator#snapshotSaved} or {@code snapshotAbandoned}.
     */
    void capture();

    /**
     * Restarts from the newest snapshot, which a leader sent.
     *
     * @param position what it covers
     */
    void restore(LogPosition position);

    /**
     * Reports that this node's machine differs from all others. Nothing is applied to it or read from it any more. It
     * is rebuilt from a snapshot before the entry, unless that was tried already or no such snapshot exists.
     *
     * @param index the first entry at which it differs
     * @param base the log starts after this entry
     * @param again whether a rebuilt machine differed again
     */
    void standsAlone(long index, long base, boolean again);

    /** @return the last applied index */
    long appliedIndex();

    /**
     * Logs a command that does not end, with advice that holds for Huck's own engine. Call it about once a second, always
     * from the same stage.
     *
     * @param now the monotonic time
     */
    void watch(long now);

    /** @return the error for clients while the machine is being rebuilt; else null */
    @Nullable
    String suspect();

    /** @return the command versions that the machine supports */
    VersionRange versions();

    /**
     * Receives another member's message about its machine.
     *
     * @param message the message
     * @param sender host:port
     */
    void compare(Comparison message, String sender);

    /**
     * Connects a client of another node, which forwards its commands to this one.
     *
     * @param connection takes the replies
     * @param term the only term in which its commands may be executed
     * @return takes the commands
     */
    RemoteClient connect(RemoteConnection connection, long term);

    /** @return whether it has yet to confirm replies that clients got; a node that stops waits for that */
    boolean owesReceipts();

    /**
     * Closes after the work handed over so far. Commands without an answer by then get none.
     *
     * @param after runs last
     */
    void close(Runnable after);

    /**
     * Releases everything that waits in this process, once all else is closed or hangs. A command that is being run may
     * never end.
     */
    void end();
}

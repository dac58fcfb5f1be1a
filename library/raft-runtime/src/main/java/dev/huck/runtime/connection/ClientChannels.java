package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.ReplySink;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The channels of one {@link ClientSession}: a single {@link GroupChannel}, or a router that chooses a channel for each
 * command and orders the replies. Each call has the settings of the client at that moment. Connection's thread only, unless
 * stated otherwise.
 */
public interface ClientChannels {
    /**
     * @param lookup the command in the table of the client's first channel
     * @param options the read options; unset options are taken from the settings
     */
    void submit(Command command, CommandLookup lookup, ReadOptions options, ConnectionSettings settings);

    /** Lets the first channel write at most one reply, in order with the client's commands. */
    void answer(Consumer<GroupChannel> operation, ConnectionSettings settings);

    /** Writes to the client's own connection, in order with the client's commands. */
    void reply(Consumer<ReplySink> respond, ConnectionSettings settings);

    /** Learns what has become of a command. Any thread may call its methods. */
    interface ReplyObserver {
        /** Receives the group that the client had selected for the command. */
        void onGroup(String group);

        /** @param error null unless the reply is an error */
        void onReply(@Nullable String error);
    }

    /** Reports the reply to the command that was just submitted, unless the client leaves first. */
    void observeReply(ReplyObserver observer, ConnectionSettings settings);

    /** Delays all further replies. */
    void pause(long nanos);

    /** Turns tracking on or off, as the settings say, and confirms that to the client. */
    void track(ConnectionSettings settings);

    /** Ends the transaction, the subscriptions and the tracking, and returns to the first channel. */
    void reset(ConnectionSettings settings);

    /** Returns a state machine of the selected group's kind; null if the kind is unknown. */
    @Nullable
    Machine machine();

    /** Whether the commands go to shards, which have only database 0. */
    default boolean usesShards() {
        return false;
    }

    /** Whether the client has sent a subscription or {@code MONITOR} command since its last reset. */
    boolean listens();

    /** Whether the client has any subscription. Thread-safe. */
    boolean isSubscribed();

    /** Whether a command is in progress. Thread-safe. */
    boolean isBusy();

    /** Whether the client's oldest command is blocked. Thread-safe. */
    boolean isBlocked();

    /** Ends the client's blocked command, and returns a stage that tells whether a command was blocked. Thread-safe. */
    CompletionStage<Boolean> unblock(boolean withError);

    /** Returns the highest log index that a reply to this client has reflected. Thread-safe. */
    long highestIndexShown();

    /** Ends a batch of commands. */
    void flush();

    /** Reports that the client has read enough of its replies. */
    void writable();

    /** Reports that the client has closed its sending side. */
    void inputEnded();

    /** Reports that the client has disconnected. */
    void closed();
}

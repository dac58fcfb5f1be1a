package dev.huck.runtime.comparison;

import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.StateChecksum;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.message.DigestMessage.ChecksumReply;
import dev.huck.runtime.message.DigestMessage.ChecksumReply.Progress;
import dev.huck.runtime.message.DigestMessage.ChecksumRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes this replica's checksum at an entry that asks for a comparison, and collects the checksums of the other members.
 * A later comparison replaces an earlier one. Each member judges only itself. State machine thread only.
 */
final class ChecksumExchange {
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StateDigestChannel channel;
    private final BatchExecutor inbox;
    private final ReplicatedState state;
    private final ChecksumComputer computer;
    private final LongSupplier clock;
    private final Consumer<StateComparison> listener;

    /** Kept after it is complete, for members that are slower. */
    private @Nullable StateComparison current;

    /** @param listener gets each complete comparison, and gets it again when a late checksum arrives */
    ChecksumExchange(
            StateDigestChannel channel,
            BatchExecutor inbox,
            ReplicatedState state,
            ChecksumComputer computer,
            LongSupplier clock,
            Consumer<StateComparison> listener) {
        this.channel = channel;
        this.inbox = inbox;
        this.state = state;
        this.computer = computer;
        this.clock = clock;
        this.listener = listener;
    }

    /** Begins a comparison at the entry that was just applied. */
    void begin() {
        StateComparison begun = new StateComparison(
                channel.self(),
                state.index(),
                state.digest().value(),
                state.configuration(),
                clock.getAsLong(),
                (own, other) -> SchemaAware.of(state.machine()).locateDifference(own, other));
        current = begun;
        if (!computer.start(checksum -> inbox.execute(() -> onComputed(begun, checksum)))) {
            onComputed(begun, null);
        }
    }

    /** Abandons the comparison, because the state that it describes is being replaced. */
    void cancel() {
        current = null;
        computer.cancel();
    }

    /** Returns the index of the comparison in progress; 0 if there is none. */
    long pendingIndex() {
        return current == null || current.isComplete() ? 0 : current.index();
    }

    private void onComputed(StateComparison comparison, @Nullable StateChecksum checksum) {
        if (comparison == current) {
            comparison.setOwn(checksum, clock.getAsLong());
            ChecksumReply reply = comparison.ownReply();
            comparison.otherMembers().forEach(member -> send(member, reply));
            poll(comparison);
        }
    }

    private void poll(StateComparison comparison) {
        for (long member : comparison.awaitedMembers(clock.getAsLong())) {
            send(member, new ChecksumRequest(comparison.index()));
        }
        if (comparison.isComplete()) {
            listener.accept(comparison);
            return;
        }
        inbox.schedule(POLL_NANOS, () -> {
            if (comparison == current && !comparison.isComplete()) {
                poll(comparison);
            }
        });
    }

    private void send(long member, DigestMessage message) {
        String address = channel.addressOf(member);
        if (address != null) {
            channel.send(address, member, message);
        }
    }

    void onRequest(ChecksumRequest request, String sender) {
        long index = request.index();
        if (current != null && current.index() == index) {
            channel.send(sender, 0, current.ownReply());
        } else {
            boolean isBehind = state.index() < index && state.outOfServiceError() == null;
            channel.send(
                    sender,
                    0,
                    new ChecksumReply(channel.self(), index, isBehind ? Progress.BEHIND : Progress.UNAVAILABLE));
        }
    }

    void onReply(ChecksumReply reply) {
        StateComparison comparison = current;
        if (comparison != null
                && comparison.index() == reply.index()
                && comparison.add(reply, clock.getAsLong())
                && comparison.isComplete()) {
            listener.accept(comparison);
        }
    }
}

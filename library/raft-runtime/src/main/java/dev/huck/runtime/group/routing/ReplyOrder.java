package dev.huck.runtime.group.routing;

import dev.huck.runtime.queue.ReplyQueue;
import dev.huck.runtime.reply.RecordedOutput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order of one client's output, as a ring of slots: the client's commands themselves, which any group fills with their
 * replies, and the messages between those replies. Guarded by the {@link RouterLock}.
 */
final class ReplyOrder {
    /** The place of one reply or message. After {@link #take}, it belongs to the thread that writes it. */
    static sealed class Slot permits RoutedCommand {
        private Slot previous = this;
        private Slot next = this;
        /** The last of the messages that directly follow this slot; this slot itself if there is none. */
        private Slot lastMessage = this;

        private @Nullable RecordedOutput output;
        private ClientOutput.@Nullable Source source;
        private long reservedBytes;
        private boolean isMessage;
        private boolean isExpectedSoon;
        private boolean isDue;
        private boolean isTaken;

        /** @param from the connection whose flow control counts the output; null for none */
        final void fill(RecordedOutput content, ClientOutput.@Nullable Source from) {
            if (!isTaken) {
                output = content;
                source = from;
            }
        }

        /** Lets the earlier replies of the same batch wait for this one, so that they are sent together. */
        public final void markExpectedSoon() {
            isExpectedSoon = true;
        }

        /** Forbids this output to wait for later replies. */
        final void markDue() {
            isDue = true;
        }

        /** Adds to the memory that is released once this slot is written. */
        final void addReservedBytes(long bytes) {
            reservedBytes += bytes;
        }

        final long reservedBytes() {
            return reservedBytes;
        }

        final @Nullable RecordedOutput output() {
            return output;
        }

        final ClientOutput.@Nullable Source source() {
            return source;
        }

        final boolean isMessage() {
            return isMessage;
        }

        final boolean isTaken() {
            return isTaken;
        }

        /** Drops the references, because a route remembers its last answered slot while the client is idle. */
        void clear() {
            output = null;
            source = null;
        }
    }

    /** Precedes the oldest slot and follows the newest. It is never filled. */
    private final Slot start = new Slot();

    /** The bytes of the messages that have not been taken. */
    private long messageBytes;

    /** Adds the slot for the next command's reply. */
    void add(Slot command) {
        link(start.previous, command);
    }

    /** Adds a message that follows all earlier output, and precedes the command's reply. */
    void addBefore(Slot command, RecordedOutput message, ClientOutput.@Nullable Source source) {
        if (command.isTaken) {
            addAfter(null, message, source);
        } else {
            link(command.previous, slotOf(message, source));
        }
    }

    /** Adds a message that follows a command's reply; without a command, the message waits for no reply. */
    void addAfter(@Nullable Slot command, RecordedOutput message, ClientOutput.@Nullable Source source) {
        Slot anchor = command == null || command.isTaken ? start : command;
        Slot added = slotOf(message, source);
        link(anchor.lastMessage, added);
        anchor.lastMessage = added;
    }

    private Slot slotOf(RecordedOutput message, ClientOutput.@Nullable Source source) {
        Slot slot = new Slot();
        slot.fill(message, source);
        slot.isMessage = true;
        slot.isDue = true;
        messageBytes += message.cost();
        return slot;
    }

    private static void link(Slot previous, Slot added) {
        added.previous = previous;
        added.next = previous.next;
        previous.next.previous = added;
        previous.next = added;
    }

    long messageBytes() {
        return messageBytes;
    }

    /** Ends a batch of commands. Its replies wait for none of a later batch. */
    void endBatch() {
        start.previous.markDue();
    }

    /**
     * Returns the oldest slot if the replies that could be sent now had better wait for the rest of their batch; otherwise
     * null.
     */
    @Nullable
    Slot awaitingRestOfBatch() {
        long bytes = 0;
        Slot slot = start.next;
        for (; slot.output != null; slot = slot.next) {
            bytes += slot.output.cost();
            if (slot.isDue || bytes > ReplyQueue.FLUSH_THRESHOLD_BYTES) {
                return null;
            }
        }
        return bytes > 0 && slot.isExpectedSoon ? start.next : null;
    }

    /** Removes the filled slots that precede the oldest unanswered command. */
    List<Slot> take() {
        Slot slot = start.next;
        if (slot.output == null) {
            return List.of();
        }
        List<Slot> taken = new ArrayList<>();
        while (slot.output != null) {
            messageBytes -= slot.isMessage ? slot.output.cost() : 0;
            taken.add(slot);
            Slot following = slot.next;
            slot.isTaken = true;
            slot.previous = slot;
            slot.next = slot;
            slot.lastMessage = slot;
            slot = following;
        }
        start.next = slot;
        start.lastMessage = start;
        slot.previous = start;
        return taken;
    }
}

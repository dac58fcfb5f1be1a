package dev.huck.raft.core.group.routing;

import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.engine.reply.RecordedOutput;
import dev.huck.raft.core.engine.reply.ReplyCodec;
import dev.huck.raft.core.group.connection.GroupConnection;
import dev.huck.raft.core.server.queue.ReplyQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Puts the output of several groups into the order of the client's commands. Guarded by the {@link RouterLock}, except for
 * {@link Batch#writeTo}.
 */
public final class ReplyMerger {
    /**
     * Something to send to the client.
     *
     * @param source the connection whose flow control counts the output; null for none
     * @param writer writes the output; null if it is a recorded reply or message
     */
    public record Item(
            RecordedOutput output, @Nullable GroupConnection source, @Nullable Consumer<ClientConnection> writer) {
        /** Returns an item that the client's own node produces. */
        public static Item of(Consumer<ClientConnection> writer) {
            return new Item(RecordedOutput.empty(RecordedOutput.Type.REPLY), null, writer);
        }
    }

    /** The place of one command's reply, with the messages that must precede or follow that reply. */
    public static final class Slot implements Consumer<Item> {
        private long reservedBytes;
        private @Nullable List<Item> before;
        private @Nullable Item reply;
        private @Nullable List<Item> after;
        private boolean isTaken;

        private Slot(long reservedBytes) {
            this.reservedBytes = reservedBytes;
        }

        @Override
        public void accept(Item item) {
            reply = item;
        }

        boolean isTaken() {
            return isTaken;
        }

        /** Leaves the release of some memory to a later slot. */
        void release(long bytes) {
            reservedBytes -= bytes;
        }
    }

    /** The items that one thread writes without the lock, and the commands that they answer. */
    record Batch(List<Item> items, int commands, long reservedBytes) {
        void writeTo(ClientConnection client) {
            ReplySink sink = client.replies();
            for (Item item : items) {
                Consumer<ClientConnection> writer = item.writer();
                if (writer == null) {
                    ReplyCodec.replay(item.output().bytes(), sink);
                } else {
                    writer.accept(client);
                }
                if (sink.mark() > ReplyQueue.FLUSH_THRESHOLD_BYTES) {
                    client.flush();
                }
            }
            client.flush();
        }
    }

    private final ArrayDeque<Slot> slots = new ArrayDeque<>();
    private List<Item> ready = new ArrayList<>();

    /** The bytes of the messages that wait for an earlier reply. */
    private long waitingBytes;

    /** Adds the place for the next command's reply. */
    public Slot reserve(long reservedBytes) {
        Slot slot = new Slot(reservedBytes);
        slots.add(slot);
        return slot;
    }

    /** Adds a message that follows all earlier replies, and precedes the slot's reply. */
    void addBefore(Slot slot, Item message) {
        slot.before = added(slot.before, message);
    }

    /** Adds a message that follows a slot's reply; without a slot, the message is sent at once. */
    void addAfter(@Nullable Slot slot, Item message) {
        if (slot == null || slot.isTaken) {
            ready.add(message);
        } else {
            slot.after = added(slot.after, message);
        }
    }

    private List<Item> added(@Nullable List<Item> messages, Item message) {
        List<Item> all = messages == null ? new ArrayList<>() : messages;
        all.add(message);
        waitingBytes += message.output().cost();
        return all;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    /** Removes what can be sent now; null if there is nothing. */
    @Nullable
    Batch take() {
        int commands = 0;
        long reservedBytes = 0;
        for (Slot head = slots.peek(); head != null; head = slots.peek()) {
            release(head.before);
            head.before = null;
            if (head.reply == null) {
                break;
            }
            ready.add(head.reply);
            release(head.after);
            head.reply = null;
            head.after = null;
            head.isTaken = true;
            commands++;
            reservedBytes += head.reservedBytes;
            slots.remove();
        }
        if (ready.isEmpty()) {
            return null;
        }
        Batch batch = new Batch(ready, commands, reservedBytes);
        ready = new ArrayList<>();
        return batch;
    }

    private void release(@Nullable List<Item> messages) {
        if (messages != null) {
            messages.forEach(message -> waitingBytes -= message.output().cost());
            ready.addAll(messages);
        }
    }
}

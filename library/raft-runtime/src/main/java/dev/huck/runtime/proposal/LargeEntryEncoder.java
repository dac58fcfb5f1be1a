package dev.huck.runtime.proposal;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.request.ClientRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes large log entries on a separate thread, one at a time, and optionally compresses them. Allocating hundreds of
 * megabytes can take most of an election timeout, during which the event loop could send no heartbeats. Called only on
 * the event-loop thread.
 */
final class LargeEntryEncoder {
    private final Supplier<EventThread> threadFactory;
    private final Executor eventLoop;
    private final Runnable onReady;
    private @Nullable EventThread thread;

    /** The writes whose entry is being encoded, and the parameters of that encoding. */
    private List<ClientRequest> encodingWrites = List.of();

    private List<? extends @Nullable CommandOrigin> encodingOrigins = List.of();
    private boolean encodingCompressed;

    private byte @Nullable [] encoded;

    /**
     * @param threadFactory creates the encoding thread when the first large entry arrives. No other work may run on that
     *     thread, because no other write is proposed until the entry is encoded
     * @param onReady called when an entry is ready; it must {@link #take} the entry, which is otherwise discarded
     */
    public LargeEntryEncoder(Supplier<EventThread> threadFactory, Executor eventLoop, Runnable onReady) {
        this.threadFactory = threadFactory;
        this.eventLoop = eventLoop;
        this.onReady = onReady;
    }

    /** Returns the writes whose entry is being encoded; none if there is no such entry. */
    public List<ClientRequest> encodingWrites() {
        return encodingWrites;
    }

    /**
     * Returns the encoded entry of these writes, without timestamp and random seed; null if the entry is not ready yet.
     * The entry is encoded again if a member that can't read origins or compressed entries has joined meanwhile.
     */
    public byte @Nullable [] take(
            List<ClientRequest> writes,
            List<Command> commands,
            List<? extends @Nullable CommandOrigin> origins,
            boolean compress) {
        byte[] taken = encoded;
        encoded = null;
        if (encodingWrites.equals(writes) && encodingOrigins.equals(origins) && encodingCompressed == compress) {
            return taken;
        }
        // Copied so that ready() can distinguish this attempt from an earlier one by identity.
        List<ClientRequest> next = new ArrayList<>(writes);
        encodingWrites = next;
        encodingOrigins = origins;
        encodingCompressed = compress;
        if (thread == null) {
            thread = threadFactory.get();
        }
        thread.execute(() -> {
            byte[] plain = LogEntryCodec.commands(0, 0, commands, origins);
            byte[] entry = compress ? LogEntryCodec.compressed(plain) : plain;
            eventLoop.execute(() -> ready(next, entry));
        });
        return null;
    }

    public void stop() {
        if (thread != null) {
            thread.close();
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void ready(List<ClientRequest> writes, byte[] entry) {
        if (encodingWrites != writes) {
            return; // One of the writes has failed during the encoding, or the writes are being encoded again.
        }
        encoded = entry;
        onReady.run();
        encoded = null;
        if (encodingWrites == writes) {
            encodingWrites = List.of();
        }
    }
}

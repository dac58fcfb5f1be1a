package dev.huck.raft.testkit.core;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.ConfigurationCodec;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.consensus.InitialState;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.message.Message;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Drives one consensus core step by step, with an in-memory disk. Nothing happens automatically: a disk write is
 * pending until {@link #write} is called, and a snapshot chunk until {@link #store} is called. Only steps whose order
 * does not matter are done at once: applying entries, and reading from the disk.
 *
 * <p>The model checker, the transcripts and the test kit's other tests of bare cores use this class.
 */
public final class CoreHost {
    private final long id;
    private final Limits limits;
    private final Consumer<Effect> observer;
    private final Raft raft;
    private final ArrayDeque<Effect.Persist> unwritten = new ArrayDeque<>();
    private final ArrayDeque<Effect.SendAfter> held = new ArrayDeque<>();
    private final ArrayDeque<Effect.StoreChunk> unstored = new ArrayDeque<>();
    private final List<Message> sent = new ArrayList<>();
    private byte[] incoming = new byte[0];
    private Durable durable;
    private long now;
    private boolean endsRecovery;

    /**
     * Starts a core from the contents of a disk.
     *
     * @param id the node's store id
     * @param durable the contents of the disk
     * @param limits the core's limits
     * @param random the source of election timeouts
     * @param now monotonic nanoseconds
     * @param observer receives every effect, in order, before the effect is executed
     */
    public CoreHost(
            long id, Durable durable, Limits limits, RandomGenerator random, long now, Consumer<Effect> observer) {
        this.id = id;
        this.limits = limits;
        this.observer = observer;
        this.now = now;
        this.durable = durable.booted();
        InitialState initial = new InitialState(
                id,
                this.durable.hardState(),
                this.durable.snapshot(),
                this.durable.configuration(),
                0,
                this.durable.base(),
                limits);
        initial.recovering(this.durable.loss());
        this.durable.log().forEach(initial::load);
        this.raft = initial.start(limits, random, now);
        drain();
    }

    public long id() {
        return id;
    }

    /** Returns this node's clock, in monotonic nanoseconds. */
    public long now() {
        return now;
    }

    public Raft raft() {
        return raft;
    }

    /** Returns the state that would survive a power failure. */
    public Durable durable() {
        return durable;
    }

    /** Returns the pending disk writes, in order. */
    public List<Effect.Persist> unwritten() {
        return List.copyOf(unwritten);
    }

    /** Returns the messages that are held back until a disk write completes. */
    public List<Effect.SendAfter> held() {
        return List.copyOf(held);
    }

    /** Returns the snapshot chunks that are not stored yet. */
    public List<Effect.StoreChunk> unstored() {
        return List.copyOf(unstored);
    }

    /** Returns the messages sent since the last call. */
    public List<Message> sent() {
        List<Message> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    /** Advances this node's clock. */
    public void advance(long nanos) {
        now += nanos;
    }

    /** Lets the core check its timers. */
    public void tick() {
        step(new Event.Tick());
    }

    /** Delivers a message to the core. */
    public void receive(Message message) {
        step(new Event.Received(message));
    }

    /**
     * Proposes a client's command.
     *
     * @param batch the number by which the core's answer refers to this proposal
     * @param name the command's name
     */
    public void propose(long batch, String name) {
        step(new Event.Propose(batch, List.of(Command.of(name)), 0, 0));
    }

    /**
     * Requests a read index for a client.
     *
     * @param batch the number by which the core's answer refers to this read
     */
    public void read(long batch) {
        step(new Event.Read(batch));
    }

    /**
     * Requests a membership change.
     *
     * @param request the number by which the core's answer refers to this request
     */
    public void change(long request, Change change) {
        step(new Event.ChangeMembers(request, change));
    }

    /** Requests a leadership transfer. */
    public void transfer() {
        step(new Event.Transfer());
    }

    /**
     * Executes and syncs the oldest pending write, and reports it to the core. Messages that waited for the write are
     * sent.
     */
    public void write() {
        Effect.Persist write = unwritten.removeFirst();
        durable = durable.after(write);
        while (!held.isEmpty() && held.getFirst().sequence() <= write.sequence()) {
            sent.add(held.removeFirst().message());
        }
        // The write is reported as both synced and persisted, as the real log writer does.
        raft.step(now, new Event.Synced(write.sequence()));
        step(new Event.Persisted(write.sequence()));
        endRecovery();
    }

    /** Clears the recovery mark once all pending writes are done, because the mark is ordered after them. */
    private void endRecovery() {
        if (endsRecovery && unwritten.isEmpty()) {
            endsRecovery = false;
            durable = durable.withLoss(Loss.NONE);
            step(new Event.Recovered());
        }
    }

    /** Takes a snapshot of the state machine and publishes it. */
    public void snapshot() {
        long applied = raft.appliedIndex();
        LogPosition position = new LogPosition(applied, raft.termAt(applied));
        durable = durable.withSnapshot(position, durable.configurationAt(applied));
        step(new Event.SnapshotSaved(position));
    }

    /** Stores the oldest pending snapshot chunk; the last chunk publishes the snapshot. */
    public void store() {
        Effect.StoreChunk chunk = unstored.removeFirst();
        if (chunk.offset() != incoming.length) {
            incoming = new byte[0];
        }
        if (chunk.offset() == incoming.length) {
            int before = incoming.length;
            incoming = Arrays.copyOf(incoming, before + chunk.bytes().length);
            System.arraycopy(chunk.bytes(), 0, incoming, before, chunk.bytes().length);
        }
        long next = incoming.length;
        Configuration whole = null;
        if (next == chunk.total()) {
            whole = ConfigurationCodec.decode(ByteBuffer.wrap(incoming));
            incoming = new byte[0];
            if (chunk.position().index() > durable.snapshot().index()) {
                durable = durable.withSnapshot(chunk.position(), whole);
            }
        }
        step(new Event.ChunkStored(chunk.position(), next, whole, 0));
    }

    private void step(Event event) {
        raft.step(now, event);
        drain();
    }

    private void drain() {
        for (Effect effect : raft.effects()) {
            observer.accept(effect);
            if (effect instanceof Effect.Send send) {
                sent.add(send.message());
            } else if (effect instanceof Effect.SendAfter after) {
                held.addLast(after);
            } else if (effect instanceof Effect.Persist persist) {
                unwritten.addLast(persist);
            } else if (effect instanceof Effect.StoreChunk chunk) {
                unstored.addLast(chunk);
            } else if (effect instanceof Effect.EndRecovery) {
                endsRecovery = true;
                endRecovery();
            } else if (effect instanceof Effect.Apply apply) {
                List<LogEntry> entries = apply.entries();
                step(new Event.Applied(entries.get(entries.size() - 1).index()));
            } else if (effect instanceof Effect.ReadEntries read) {
                step(new Event.EntriesRead(read.token(), stored(read.from())));
            } else if (effect instanceof Effect.ReadChunk read) {
                step(chunk(read));
            }
        }
    }

    /** Returns the entries from an index on, as they will be after all pending writes. */
    private List<LogEntry> stored(long from) {
        Durable then = durable;
        for (Effect.Persist write : unwritten) {
            then = then.after(write);
        }
        return then.log().stream().filter(entry -> entry.index() >= from).toList();
    }

    /** Reads a snapshot chunk. Here a snapshot contains only its configuration, because a core needs nothing else. */
    private Event chunk(Effect.ReadChunk read) {
        if (durable.snapshot().index() == 0) {
            return new Event.ChunkRead(read.peer(), read.stream(), read.position(), 0, 0, new byte[0]);
        }
        byte[] whole = ConfigurationCodec.encode(durable.configuration());
        int from = read.position().equals(durable.snapshot()) ? (int) Math.min(read.offset(), whole.length) : 0;
        int to = Math.min(whole.length, from + limits.chunkBytes());
        return new Event.ChunkRead(
                read.peer(),
                read.stream(),
                durable.snapshot(),
                whole.length,
                from,
                Arrays.copyOfRange(whole, from, to));
    }
}

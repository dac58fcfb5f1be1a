package dev.huck.simulator.core;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.ConfigurationCodec;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.message.RaftMessage;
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
public final class ConsensusCoreDriver {
    private final long id;
    private final ConsensusLimits limits;
    private final Consumer<RaftEffect> observer;
    private final Raft raft;
    private final ArrayDeque<RaftEffect.Persist> pendingWrites = new ArrayDeque<>();
    private final ArrayDeque<RaftEffect.SendAfterPersist> heldMessages = new ArrayDeque<>();
    private final ArrayDeque<RaftEffect.StoreSnapshotChunk> pendingChunks = new ArrayDeque<>();
    private final List<RaftMessage> sent = new ArrayList<>();
    private byte[] incoming = new byte[0];
    private DurableState durable;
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
    public ConsensusCoreDriver(
            long id,
            DurableState durable,
            ConsensusLimits limits,
            RandomGenerator random,
            long now,
            Consumer<RaftEffect> observer) {
        this.id = id;
        this.limits = limits;
        this.observer = observer;
        this.now = now;
        this.durable = durable.afterRestart();
        RaftStateLoader initial = new RaftStateLoader(
                id,
                this.durable.hardState(),
                this.durable.snapshot(),
                this.durable.configuration(),
                0,
                this.durable.base(),
                limits);
        initial.markRecovering(this.durable.loss());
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
    public DurableState durable() {
        return durable;
    }

    /** Returns the pending disk writes, in order. */
    public List<RaftEffect.Persist> pendingWrites() {
        return List.copyOf(pendingWrites);
    }

    /** Returns the messages that are held back until a disk write completes. */
    public List<RaftEffect.SendAfterPersist> heldMessages() {
        return List.copyOf(heldMessages);
    }

    /** Returns the snapshot chunks that are not stored yet. */
    public List<RaftEffect.StoreSnapshotChunk> pendingChunks() {
        return List.copyOf(pendingChunks);
    }

    /** Returns the messages sent since the last call. */
    public List<RaftMessage> sent() {
        List<RaftMessage> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    /** Advances this node's clock. */
    public void advance(long nanos) {
        now += nanos;
    }

    /** Lets the core check its timers. */
    public void tick() {
        step(new RaftEvent.Tick());
    }

    /** Delivers a message to the core. */
    public void receive(RaftMessage message) {
        step(new RaftEvent.MessageReceived(message));
    }

    /**
     * Proposes a client's command.
     *
     * @param batch the number by which the core's answer refers to this proposal
     * @param name the command's name
     */
    public void propose(long batch, String name) {
        step(new RaftEvent.Propose(batch, List.of(Command.of(name)), 0, 0, null));
    }

    /**
     * Requests a read index for a client.
     *
     * @param batch the number by which the core's answer refers to this read
     */
    public void read(long batch) {
        step(new RaftEvent.Read(batch, false));
    }

    /**
     * Requests a membership change.
     *
     * @param request the number by which the core's answer refers to this request
     */
    public void change(long request, ConfigurationChange change) {
        step(new RaftEvent.ChangeMembers(request, change));
    }

    /** Requests a leadership transfer. */
    public void transfer() {
        step(new RaftEvent.TransferLeadership(0));
    }

    /**
     * Executes and syncs the oldest pending write, and reports it to the core. Messages that waited for the write are
     * sent.
     */
    public void write() {
        RaftEffect.Persist write = pendingWrites.removeFirst();
        durable = durable.after(write);
        while (!heldMessages.isEmpty() && heldMessages.getFirst().sequence() <= write.sequence()) {
            sent.add(heldMessages.removeFirst().message());
        }
        // The write is reported as both synced and persisted, as the real log writer does.
        raft.step(now, new RaftEvent.Synced(write.sequence()));
        step(new RaftEvent.Persisted(write.sequence()));
        endRecovery();
    }

    /** Clears the recovery mark once all pending writes are done, because the mark is ordered after them. */
    private void endRecovery() {
        if (endsRecovery && pendingWrites.isEmpty()) {
            endsRecovery = false;
            durable = durable.withLoss(DataLossCause.NONE);
            step(new RaftEvent.Recovered());
        }
    }

    /** Takes a snapshot of the state machine and publishes it. */
    public void snapshot() {
        long applied = raft.appliedIndex();
        LogPosition position = new LogPosition(applied, raft.termAt(applied));
        durable = durable.withSnapshot(position, durable.configurationAt(applied));
        step(new RaftEvent.SnapshotSaved(position));
    }

    /** Stores the oldest pending snapshot chunk; the last chunk publishes the snapshot. */
    public void store() {
        RaftEffect.StoreSnapshotChunk chunk = pendingChunks.removeFirst();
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
        step(new RaftEvent.SnapshotChunkStored(chunk.position(), next, whole, 0));
    }

    private void step(RaftEvent event) {
        raft.step(now, event);
        drain();
    }

    private void drain() {
        for (RaftEffect effect : raft.effects()) {
            observer.accept(effect);
            if (effect instanceof RaftEffect.Send send) {
                sent.add(send.message());
            } else if (effect instanceof RaftEffect.SendAfterPersist after) {
                heldMessages.addLast(after);
            } else if (effect instanceof RaftEffect.Persist persist) {
                pendingWrites.addLast(persist);
            } else if (effect instanceof RaftEffect.StoreSnapshotChunk chunk) {
                pendingChunks.addLast(chunk);
            } else if (effect instanceof RaftEffect.EndRecovery) {
                endsRecovery = true;
                endRecovery();
            } else if (effect instanceof RaftEffect.Apply apply) {
                List<LogEntry> entries = apply.entries();
                step(new RaftEvent.Applied(entries.get(entries.size() - 1).index()));
            } else if (effect instanceof RaftEffect.ReadEntries read) {
                step(new RaftEvent.EntriesRead(read.token(), stored(read.from())));
            } else if (effect instanceof RaftEffect.ReadSnapshotChunk read) {
                step(chunk(read));
            }
        }
    }

    /** Returns the entries from an index on, as they will be after all pending writes. */
    private List<LogEntry> stored(long from) {
        DurableState then = durable;
        for (RaftEffect.Persist write : pendingWrites) {
            then = then.after(write);
        }
        return then.log().stream().filter(entry -> entry.index() >= from).toList();
    }

    /** Reads a snapshot chunk. Here a snapshot contains only its configuration, because a core needs nothing else. */
    private RaftEvent chunk(RaftEffect.ReadSnapshotChunk read) {
        if (durable.snapshot().index() == 0) {
            return new RaftEvent.SnapshotChunkRead(read.peer(), read.stream(), read.position(), 0, 0, new byte[0]);
        }
        byte[] whole = ConfigurationCodec.encode(durable.configuration());
        int from = read.position().equals(durable.snapshot()) ? (int) Math.min(read.offset(), whole.length) : 0;
        int to = Math.min(whole.length, from + limits.chunkBytes());
        return new RaftEvent.SnapshotChunkRead(
                read.peer(),
                read.stream(),
                durable.snapshot(),
                whole.length,
                from,
                Arrays.copyOfRange(whole, from, to));
    }
}

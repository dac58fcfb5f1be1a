package dev.huck.raft.core.service;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Query;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Responder;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.contract.Replicator;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.machine.Freshness;
import dev.huck.raft.core.machine.MachineState;
import dev.huck.raft.core.machine.RecordingApplier;
import dev.huck.raft.core.reply.Faults;
import dev.huck.raft.core.reply.ReplyGuard;
import dev.huck.raft.core.service.Operation.Kind;
import dev.huck.raft.core.service.Operation.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads once the state is recent enough for them. An exception in a read only becomes an error reply, because a
 * read changes nothing. State machine thread only.
 */
final class Reads {
    private static final String MISSED =
            "CLUSTERDOWN the state may already include a later write; nothing was read, try again";

    static final String NO_ROOM = "BUSY too many replies are waiting for a slow command; nothing was read";

    private final PendingConnections pending;
    private final MachineState state;
    private final Replicator replicator;
    private final Metrics metrics;
    private final CommandTimes times;
    private final Environment environment;
    private final Timekeeper timekeeper;
    private final long lagPatience;
    private final Freshness freshness = new Freshness();
    private final RecordingApplier applier = new RecordingApplier();

    Reads(
            PendingConnections pending,
            MachineState state,
            Replicator replicator,
            Metrics metrics,
            CommandTimes times,
            Environment environment,
            Timekeeper timekeeper,
            Options options) {
        this.pending = pending;
        this.state = state;
        this.replicator = replicator;
        this.metrics = metrics;
        this.times = times;
        this.environment = environment;
        this.timekeeper = timekeeper;
        this.lagPatience = options.requestTimeout().toNanos();
    }

    /** Returns the tracker of how recent the state is known to be. */
    Freshness freshness() {
        return freshness;
    }

    /**
     * Answers a read just before a later write of the same connection is applied. That write was proposed after the
     * read arrived and is committed, so the state is recent enough at every consistency level, unless the read names a
     * higher minimum index.
     */
    void answerBefore(Operation write, Operation read, ReplySink sink, boolean atHead) {
        ReplyQueue replies = read.replies;
        if (read.minIndex > state.readContext().index()) {
            replies.guard().refuse(sink, tooEarly(read.minIndex));
        } else if (!atHead && replies.roomForReply() == 0) {
            replies.guard().refuse(sink, NO_ROOM);
        } else {
            state.readAtClock(false);
            runRead(read, sink, write);
        }
    }

    /** Answers the read at the head of a queue; returns false if the read has to wait. */
    boolean answer(ReplyQueue replies, Operation read, ReplySink sink) {
        String suspect = state.suspect();
        if (suspect != null) {
            replies.guard().refuse(sink, suspect);
            return true;
        }
        long needed = Math.max(Math.max(read.index, read.minIndex), replies.highestIndexShown);
        String problem = needed > state.index() ? lags(read, needed) : isStale(read) ? stale(read) : null;
        if (problem != null) {
            if (problem.isEmpty()) {
                pending.defer(replies);
                return false;
            }
            replies.gaveUp = true;
            replies.gaveUpSince = read.earlyAt;
            replies.guard().refuse(sink, problem);
            return true;
        }
        int mark = sink.mark();
        state.readAtClock(read.consistency != Consistency.LOW && !read.isTimed);
        runRead(read, sink, null);
        if (state.readEarly()) {
            sink.rewind(mark);
            read.state = State.WAITING;
            read.isTimed = true; // The tick's time will be later than the read's arrival, so one tick is enough.
            timekeeper.settle(() -> pending.markReady(List.of(read), read.index, read.term));
            return false;
        }
        if (read.consistency == Consistency.MEDIUM && read.term != 0 && !replicator.leaseValid(read.term)) {
            // The node may have been paused since the lease was checked, and a new leader may have committed later
            // writes.
            sink.rewind(mark);
            read.state = State.WAITING;
            replicator.submit(List.of(read));
            return false;
        }
        return true;
    }

    private static String name(Operation read) {
        if (read.consistency == Consistency.HIGH) {
            return "reads_high";
        }
        return read.consistency == Consistency.MEDIUM ? "reads_medium" : "reads_low";
    }

    /**
     * Returns the error for a read that has waited too long for its index to be applied; empty while the read should
     * keep waiting.
     */
    private String lags(Operation read, long needed) {
        return isOverdue(read, lagPatience) ? tooEarly(needed) : "";
    }

    private String tooEarly(long needed) {
        return "CLUSTERDOWN this node has applied the log up to " + state.index() + ", but the read needs " + needed
                + "; nothing was read, try again later or ask another node";
    }

    private boolean isStale(Operation read) {
        if (read.maxStale < 0 || read.consistency != Consistency.LOW) {
            return false;
        }
        isOverdue(read, replicator.stalePatience()); // Called to record the time of the first check.
        long since = read.earlyAt - read.maxStale;
        if (freshness.isSince(since)) {
            return false;
        }
        if (!freshness.willBeSince(since)) {
            replicator.refresh();
        }
        return true;
    }

    private String stale(Operation read) {
        return isOverdue(read, replicator.stalePatience())
                ? "CLUSTERDOWN this node " + freshness.age(environment.nanoTime()) + ", but the read allows at most "
                        + read.maxStale / 1_000_000
                        + " ms; nothing was read, try again later or ask another node"
                : "";
    }

    private boolean isOverdue(Operation read, long patience) {
        long now = environment.nanoTime();
        if (!read.early) {
            read.early = true;
            ReplyQueue replies = read.replies;
            boolean longSince = replies.gaveUp && replies.gaveUpSince - now < 0;
            read.earlyAt = longSince ? later(replies.gaveUpSince, read.takenAt) : now;
        }
        return now - read.earlyAt > patience;
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }

    private void runRead(Operation read, ReplySink sink, @Nullable Operation before) {
        ReplyQueue replies = read.replies;
        if (mayHaveMissedItsPlace(read, before)) {
            replies.guard().refuse(sink, MISSED);
            return;
        }
        replies.gaveUp = false;
        metrics.add(name(read), 1);
        times.begin();
        run(read, replies.guard(), sink);
        times.ran(read);
        replies.highestIndexShown =
                Math.max(replies.highestIndexShown, state.readContext().index());
    }

    /**
     * Whether the state may include a write that the client sent after this read. That can be a write answered with
     * {@code UNKNOWN}, a write included in an installed snapshot, or a write that the leader executed while this read
     * was forwarded and returned.
     */
    private boolean mayHaveMissedItsPlace(Operation read, @Nullable Operation before) {
        boolean replaced = read.epoch != state.epoch();
        if (!replaced && !read.wasReturned && read.replies.unknownWrites == 0) {
            return false;
        }
        for (Operation later = read.next; later != null && later != before; later = later.next) {
            boolean executed = read.wasReturned && later.forward && later.state == State.DONE;
            if (later.kind == Kind.WRITE && (replaced || later.outcomeUnknown || executed)) {
                return true;
            }
        }
        return false;
    }

    private void run(Operation read, ReplyGuard guard, ReplySink sink) {
        Command command = read.command;
        if (command == null) {
            throw new AssertionError("a read without a command");
        }
        guard.begin(sink);
        try {
            if (read.epoch != state.epoch()) {
                // The read's functions belong to a discarded state machine instance, and would read its outdated state.
                routeAnew(read, command, state.machine());
            }
            Query<Object> query = read.query;
            Responder<Object> responder = read.responder;
            ReadHandler reader = read.reader;
            Command argument = read.argument;
            if (query != null && responder != null) {
                responder.respond(guard, query.apply(state.readContext()));
            } else if (reader != null && argument != null) {
                reader.run(state.readContext(), argument, guard);
            }
        } catch (Throwable e) {
            guard.replace(Faults.inRead(command, e));
        }
        guard.end(command);
    }

    private void routeAnew(Operation read, Command command, Machine machine) {
        applier.reset();
        machine.command(applier, command);
        if (applier.call() != RecordingApplier.Call.READ) {
            throw new IllegalStateException("routed once as READ, then as " + applier.call());
        }
        read.route(applier);
    }
}

package dev.huck.raft.core.service;

import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.core.entry.CommandReader;
import dev.huck.raft.core.machine.CommandContext;
import dev.huck.raft.core.machine.CommandRunner;
import dev.huck.raft.core.machine.MachineFault;
import dev.huck.raft.core.machine.PutBacks;
import dev.huck.raft.core.machine.Receipts;
import dev.huck.raft.core.reply.RecordedReply;
import dev.huck.raft.core.service.Operation.Kind;
import dev.huck.raft.core.service.Operation.State;
import dev.huck.raft.core.session.CommandId;
import dev.huck.raft.core.session.WaitingCommand;
import org.jspecify.annotations.Nullable;

/**
 * Runs committed writes and directs their replies to this node's clients. The earlier reads of a write's connection run
 * first, so that they never see the later write. State machine thread only.
 */
final class Writes implements Wakeups.Retrier {
    private final CommandRunner commands;
    private final Answers answers;
    private final Reads reads;
    private final Dispatcher dispatcher;
    private final WaitingWrites waiting;
    private final CommandTimes times;
    private final PutBacks putBacks;
    private final Receipts receipts;

    Writes(
            CommandRunner commands,
            Answers answers,
            Reads reads,
            Dispatcher dispatcher,
            WaitingWrites waiting,
            CommandTimes times,
            PutBacks putBacks,
            Receipts receipts) {
        this.putBacks = putBacks;
        this.receipts = receipts;
        this.commands = commands;
        this.answers = answers;
        this.reads = reads;
        this.dispatcher = dispatcher;
        this.waiting = waiting;
        this.times = times;
    }

    /**
     * Runs and answers a committed write, after the earlier reads of its connection. The reply goes to the client, or
     * into a buffer if earlier replies are still outstanding.
     *
     * @param call the reader, positioned at the write
     * @param context the context, positioned at the write
     * @return false if the operation has already failed or been answered; the write was then not run
     */
    boolean answer(Operation write, CommandReader call, CommandContext context) throws MachineFault {
        if (write.state == State.GONE) {
            return false;
        }
        dispatcher.ended(write);
        releaseBefore(write);
        if (write.isDeserted()) {
            answers.desert(write);
        }
        if (write.state != State.WAITING) {
            return false; // The client has already got UNKNOWN, and the write takes effect now.
        }
        ReplyQueue replies = write.replies;
        boolean atHead = replies.queue.head() == write;
        replies.guard().mustBeWhole(write.holdsBack);
        times.begin();
        boolean ended = commands.run(call, context, write.responder, replies.guard(), sinkFor(write, atHead));
        times.ran(write);
        if (ended) {
            answered(write, context, atHead);
        } else {
            write.recorded = null;
            waiting.begins(write, new CommandId(context.index(), context.ordinal()));
            answers.touch(replies); // The client may have disconnected already.
        }
        return true;
    }

    /** Runs a committed command for which no client on this node awaits a reply. */
    void run(CommandReader call, CommandContext context) throws MachineFault {
        boolean ended = commands.run(call, context, null, commands.nowhere(), null);
        receipts.ran(call.origin(), ended, context);
        if (waiting.orphans().remove(call.origin())) {
            orphanRan(new CommandId(context.index(), context.ordinal()), ended, context);
        }
    }

    private void orphanRan(CommandId id, boolean ended, CommandContext context) {
        if (ended) {
            putBacks.add(context);
        } else {
            waiting.orphanWaits(id);
        }
    }

    private void answered(Operation write, CommandContext context, boolean atHead) {
        ReplyQueue replies = write.replies;
        boolean isDelivered = replies.guard().wasDelivered();
        replies.highestIndexShown = Math.max(replies.highestIndexShown, context.index());
        answers.touch(replies);
        write.receipt = (write.holdsBack && isDelivered) ? receipts.of(context) : null;
        if (atHead) {
            answers.written(write);
            answers.pop(replies);
        } else {
            Answers.done(write);
        }
        if (write.holdsBack && (!isDelivered || write.state == State.FAILED)) {
            write.isOrphan = true;
            putBacks.add(context);
        }
    }

    @Override
    public boolean answerAgain(WaitingCommand command, CommandContext context, boolean mayWait) throws MachineFault {
        Operation write = waiting.get(command.id());
        if (write != null && write.isDeserted()) {
            answers.desert(write);
            write = null;
        }
        if (write == null) {
            boolean ended = commands.runAgain(command, context, mayWait, commands.nowhere(), null);
            if (ended) {
                receipts.ended(command.id(), context);
            }
            if (waiting.orphans().remove(command.id())) {
                orphanRan(command.id(), ended, context);
            }
            return ended;
        }
        ReplyQueue replies = write.replies;
        boolean atHead = replies.queue.head() == write;
        replies.guard().mustBeWhole(write.holdsBack);
        if (!commands.runAgain(command, context, mayWait, replies.guard(), sinkFor(write, atHead))) {
            write.recorded = null;
            return false;
        }
        waiting.ends(command.id(), write);
        dispatcher.ended(write);
        answered(write, context, atHead);
        return true;
    }

    /**
     * Runs the reads that precede a write on its connection, just before the write is applied, and writes all replies
     * that are due.
     */
    private void releaseBefore(Operation write) {
        ReplyQueue replies = write.replies;
        Operation next;
        for (Operation each = replies.queue.head(); each != null && each != write; each = next) {
            next = each.next;
            boolean atHead = replies.queue.head() == each;
            boolean isOpen = each.kind == Kind.READ && (each.state == State.READY || each.state == State.WAITING);
            if (isOpen && !isLeftToTheLeader(each, write)) {
                ReplySink sink = sinkFor(each, atHead);
                if (sink != null) {
                    reads.answerBefore(write, each, sink, atHead);
                }
                Answers.done(each);
            }
            answers.touch(replies);
            if (atHead && answers.answer(replies, each)) {
                answers.pop(replies);
            }
        }
    }

    /**
     * Whether only the leader can still answer a forwarded read. That is the case if another forwarded command lies
     * between the read and the write, and this node has not seen that command at its position in the log.
     */
    private static boolean isLeftToTheLeader(Operation read, Operation write) {
        for (Operation later = read.next; read.forward && later != null && later != write; later = later.next) {
            if (later.forward && (later.kind == Kind.WRITE || later.isDecided())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the sink for an operation's reply: the client's connection if the operation is at the head of the queue,
     * and otherwise a buffer.
     *
     * @return the sink; null if the client has disconnected
     */
    private static @Nullable ReplySink sinkFor(Operation operation, boolean atHead) {
        ReplySink sink = operation.replies.sink();
        if (sink == null || atHead) {
            return sink;
        }
        operation.recorded = new RecordedReply(operation.replies.roomForReply());
        return operation.recorded;
    }
}

package dev.huck.runtime.blocking;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.AppliedWriteContext;
import dev.huck.runtime.machine.ProposedWriteSender;
import dev.huck.runtime.request.InternalClients;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Submits the writes that {@linkplain WriteContext#ifUndelivered push back} elements popped for a client that never
 * received them. The writes are sent one at a time in a client session, so that a write with an unknown outcome can be
 * retried safely. State machine thread only.
 */
public final class UndeliveredPopRestorer {
    private static final Logger LOG = EngineLogger.of(UndeliveredPopRestorer.class);
    private static final long RETRY_NANOS = 200_000_000L;
    /**
     * The retries last at least a minute. They stop after that time, because the key may have been deleted on purpose
     * since the pop.
     */
    private static final int MAX_ATTEMPTS = 300;

    private static final Command OPEN = Command.of("RAFT", "SESSION", "OPEN");

    private final EventThread thread;
    private final InternalClients clients;
    /**
     * The push-backs added in the current batch, newest first. This order restores the original order of elements
     * popped from one end of a queue.
     */
    private final Deque<List<PushBackWrite>> added = new ArrayDeque<>();
    /** The push-backs that are not confirmed yet. The first push-back is being sent. */
    private final Deque<PushBackWrite> unanswered = new ArrayDeque<>();

    /** The id of the client session; 0 while no session is open. */
    private long session;

    private long sequence;
    /** The total number of failed attempts, over all push-backs. */
    private long failures;
    /** Whether an earlier attempt to send the first push-back may have been executed. */
    private boolean mayHaveExecuted;

    /**
     * A push-back command, the log index at which its element was popped, and the failure count at which the push-back
     * is given up.
     */
    private record PushBackWrite(Command command, long index, long maxFailures) {}

    public UndeliveredPopRestorer(EventThread thread, InternalClients clients) {
        this.thread = thread;
        this.clients = clients;
    }

    /** Queues the push-back writes of the last command, whose reply can't be delivered. */
    public void add(AppliedWriteContext context) {
        prepare(context).run();
    }

    /** Returns a task that does what {@link #add} would do now. */
    Runnable prepare(AppliedWriteContext context) {
        Supplier<List<Command>> writes = context.pushBackWrites();
        long index = context.index();
        try {
            List<Command> commands = writes == null ? List.of() : List.copyOf(writes.get());
            return () -> {
                if (!commands.isEmpty()) {
                    added.push(commands.stream()
                            .map(command -> new PushBackWrite(command, index, failures + MAX_ATTEMPTS))
                            .toList());
                    thread.execute(this::endBatch);
                }
            };
        } catch (RuntimeException e) {
            LOG.error(
                    "the state machine failed to supply the writes that push back the element popped at index {}",
                    index,
                    e);
            return () -> {};
        }
    }

    /** Starts sending the push-backs that were queued in the current batch. */
    public void endBatch() {
        if (added.isEmpty()) {
            return;
        }
        boolean wasIdle = unanswered.isEmpty();
        added.forEach(unanswered::addAll);
        added.clear();
        if (wasIdle) {
            send();
        }
    }

    /** Gives up all pending push-backs with a warning, because the node is stopping. */
    public void stop() {
        giveUp(Long.MAX_VALUE, "the node is stopping");
    }

    private void send() {
        PushBackWrite write = unanswered.peek();
        if (write != null) {
            ask(session == 0 ? OPEN : inSession(write.command), session == 0 ? this::opened : this::answered);
        } else if (session != 0) {
            ProposedWriteSender.send(clients.openForwarding(), Command.of("RAFT", "SESSION", "CLOSE", session));
            session = 0;
        }
    }

    private Command inSession(Command write) {
        List<Object> words = new ArrayList<>(List.of("SESSION", "DO", session, sequence, sequence, write.typedName()));
        for (int i = 0; i < write.count(); i++) {
            words.add(write.bytes(i));
        }
        return Command.of("RAFT", words.toArray());
    }

    private void ask(Command command, Consumer<Answer> then) {
        Client client = clients.openForwarding();
        var unused = client.ask(command).thenAccept(answer -> {
            client.close();
            thread.schedule(0, () -> then.accept(answer));
        });
    }

    private void opened(Answer answer) {
        if (answer.result() instanceof Result.Int id) {
            session = id.value();
            sequence = 1;
            send();
        } else {
            retry(answer);
        }
    }

    private void answered(Answer answer) {
        String error = answer.result() instanceof Result.Error failure ? failure.message() : "";
        boolean hasEnded = answer.outcome() == Outcome.REFUSED && error.startsWith("NOSESSION ");
        session = hasEnded ? 0 : session;
        if (answer.outcome() != Outcome.ANSWERED && !(hasEnded && mayHaveExecuted)) {
            mayHaveExecuted |= answer.outcome() == Outcome.UNKNOWN;
            retry(answer);
            return;
        }
        PushBackWrite write = unanswered.poll();
        if (write != null && !error.isEmpty()) {
            warn(write, error);
        }
        next();
        send();
    }

    private void retry(Answer answer) {
        giveUp(++failures, answer.result().toString());
        if (!unanswered.isEmpty()) {
            thread.schedule(RETRY_NANOS, this::send);
        }
    }

    private void giveUp(long due, String why) {
        while (!unanswered.isEmpty() && unanswered.element().maxFailures <= due) {
            warn(unanswered.remove(), why);
            next();
        }
    }

    private void next() {
        sequence++;
        mayHaveExecuted = false;
    }

    /**
     * Logs a lost push-back. The command's arguments are user data, so the message only says where in the log to find
     * them.
     */
    private static void warn(PushBackWrite write, String why) {
        LOG.warn(
                "an element popped at index {} never reached its client and may be lost, as the push-back {} has failed: {};"
                        + " `huck-log dump` shows the command at that index: check its key, and add the missing element again",
                write.index,
                write.command.name(),
                why);
    }
}

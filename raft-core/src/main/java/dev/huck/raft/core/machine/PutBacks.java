package dev.huck.raft.core.machine;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.core.env.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the writes that {@linkplain WriteContext#ifUndelivered put back} what was taken for nobody. They go one at a time through a
 * client session, so that one whose outcome is unknown can be sent again. Machine stage only.
 */
public final class PutBacks {
    private static final Logger LOG = LoggerFactory.getLogger(PutBacks.class);
    private static final long RETRY_NANOS = 200_000_000L;
    /** For a minute at least. Much later, the data may have been deleted on purpose. */
    private static final int ATTEMPTS = 300;

    private static final Command OPEN = Command.of("RAFT", "SESSION", "OPEN");

    private final Stage stage;
    private final Supplier<Client> clients;
    /** Of this turn. The newest first, which restores the order of what was taken from one end of a queue. */
    private final Deque<List<Write>> added = new ArrayDeque<>();
    /** The first is being sent. */
    private final Deque<Write> unanswered = new ArrayDeque<>();

    /** 0 while there is none. */
    private long session;

    private long number;
    /** Of all attempts so far. */
    private long failures;
    /** Whether an earlier attempt to send the first one may have been executed. */
    private boolean mayBeDone;

    /** A command that puts back what was taken at an index of the log, and the number of failures at which it is given up. */
    private record Write(Command command, long index, long until) {}

    /**
     * Creates the object.
     *
     * @param stage the machine stage
     * @param clients opens a client with all rights
     */
    public PutBacks(Stage stage, Supplier<Client> clients) {
        this.stage = stage;
        this.clients = clients;
    }

    /** The reply of the command that ran last reaches nobody. */
    public void add(CommandContext context) {
        Supplier<List<Command>> writes = context.putBack();
        if (writes == null) {
            return;
        }
        try {
            added.push(writes.get().stream()
                    .map(command -> new Write(Objects.requireNonNull(command), context.index(), failures + ATTEMPTS))
                    .toList());
        } catch (RuntimeException e) {
            LOG.error("the machine failed to say how to put back what it took at index {}", context.index(), e);
        }
    }

    /** Sends what was added in this turn. */
    public void endTurn() {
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

    /** The node is stopping. */
    public void stop() {
        giveUp(Long.MAX_VALUE, "the node is stopping");
    }

    private void send() {
        Write write = unanswered.peek();
        if (write != null) {
            ask(session == 0 ? OPEN : inSession(write.command), session == 0 ? this::opened : this::answered);
        } else if (session != 0) {
            Proposals.send(clients.get(), Command.of("RAFT", "SESSION", "CLOSE", session));
            session = 0;
        }
    }

    private Command inSession(Command write) {
        List<Object> words = new ArrayList<>(List.of("SESSION", "DO", session, number, number, write.typedName()));
        for (int i = 0; i < write.count(); i++) {
            words.add(write.bytes(i));
        }
        return Command.of("RAFT", words.toArray());
    }

    private void ask(Command command, Consumer<Answer> then) {
        Client client = clients.get();
        var unused = client.ask(command).thenAccept(answer -> {
            client.close();
            stage.schedule(0, () -> then.accept(answer));
        });
    }

    private void opened(Answer answer) {
        if (answer.result() instanceof Result.Int id) {
            session = id.value();
            number = 1;
            send();
        } else {
            retry(answer);
        }
    }

    private void answered(Answer answer) {
        String error = answer.result() instanceof Result.Error failure ? failure.message() : "";
        boolean hasEnded = answer.outcome() == Outcome.REFUSED && error.startsWith("NOSESSION ");
        session = hasEnded ? 0 : session;
        if (answer.outcome() != Outcome.ANSWERED && !(hasEnded && mayBeDone)) {
            mayBeDone |= answer.outcome() == Outcome.UNKNOWN;
            retry(answer);
            return;
        }
        Write write = unanswered.poll();
        if (write != null && !error.isEmpty()) {
            warn(write, error);
        }
        next();
        send();
    }

    private void retry(Answer answer) {
        giveUp(++failures, answer.result().toString());
        if (!unanswered.isEmpty()) {
            stage.schedule(RETRY_NANOS, this::send);
        }
    }

    private void giveUp(long due, String why) {
        while (!unanswered.isEmpty() && unanswered.element().until <= due) {
            warn(unanswered.remove(), why);
            next();
        }
    }

    private void next() {
        number++;
        mayBeDone = false;
    }

    /** Arguments are users' data, so the message only says where to find them. */
    private static void warn(Write write, String why) {
        LOG.warn(
                "what was taken at index {} for a client that did not get it may be lost, as {} has failed: {};"
                        + " `huck-log dump` shows the command there: check its key, and add again what is missing",
                write.index,
                write.command.name(),
                why);
    }
}

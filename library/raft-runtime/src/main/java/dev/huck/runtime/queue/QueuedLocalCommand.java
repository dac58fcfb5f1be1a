package dev.huck.runtime.queue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.runtime.reply.ApplicationErrors;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An operation that only needs the earlier operations of its connection to be answered. */
public final class QueuedLocalCommand extends QueuedClientCommand {
    /** Whether this operation subscribes or unsubscribes. */
    private boolean changesSubscriptions;
    /** Runs if the client disconnects while its command is being prepared. */
    private Runnable onClientLeft = () -> {};

    private @Nullable Supplier<CompletionStage<Consumer<Reply>>> starter;
    private @Nullable Consumer<ReplySink> answer;

    public QueuedLocalCommand(ReplyQueue replies, @Nullable Consumer<ReplySink> answer) {
        super(replies, null, OperationState.READY);
        this.answer = answer;
    }

    public boolean changesSubscriptions() {
        return changesSubscriptions;
    }

    public void setChangesSubscriptions(boolean value) {
        changesSubscriptions = value;
    }

    public Runnable onClientLeft() {
        return onClientLeft;
    }

    public void setOnClientLeft(Runnable value) {
        onClientLeft = value;
    }

    /** Creates an operation whose asynchronous work starts once all earlier operations are answered. */
    public static QueuedLocalCommand deferred(ReplyQueue replies, Supplier<CompletionStage<Consumer<Reply>>> starter) {
        QueuedLocalCommand operation = new QueuedLocalCommand(replies, null);
        operation.starter = starter;
        return operation;
    }

    /** Returns the function that writes the reply; null until the asynchronous work has finished. */
    public @Nullable Consumer<ReplySink> answer() {
        return answer;
    }

    /** Starts the asynchronous work, and turns its result into the argument of {@link #finish}. */
    public void start(Consumer<Consumer<ReplySink>> whenEnded) {
        Supplier<CompletionStage<Consumer<Reply>>> work = starter;
        if (work == null) {
            throw new AssertionError("the operation has no asynchronous work to start");
        }
        moveTo(OperationState.WAITING);
        CompletionStage<Consumer<Reply>> result;
        try {
            result = work.get();
        } catch (RuntimeException e) {
            whenEnded.accept(failed(e));
            return;
        }
        result.whenComplete(
                (answer, failure) -> whenEnded.accept(failure == null ? sink -> answer.accept(sink) : failed(failure)));
    }

    private static Consumer<ReplySink> failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = cause.getMessage();
        // The messages of Huck's own exceptions are meant for clients and start with an error code.
        String text = cause instanceof HuckException && message != null
                ? message
                : ApplicationErrors.inReply("a command", cause);
        return sink -> sink.error(text);
    }

    public void finish(Consumer<ReplySink> reply) {
        moveTo(OperationState.READY);
        answer = reply;
    }

    @Override
    void markAnswered() {
        super.markAnswered();
        starter = null;
        answer = null;
    }
}

package dev.huck.runtime.request;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.util.concurrent.CompletionStage;

/** An in-process client through which the node writes its own commands to the log. Thread-safe. */
public interface InternalClient extends Client {
    /** Writes an internal command, such as a tick, to the log. Ordinary clients can't send these commands. */
    CompletionStage<Answer> write(Command command);

    /** Like {@link #write}, for a client that is needed for nothing else. */
    default CompletionStage<Result> writeAndClose(Command command) {
        return write(command).thenApply(answer -> {
            close();
            return answer.result();
        });
    }

    /** Whether this client is closed, so that it refuses further commands. */
    boolean isClosed();
}

package dev.huck.raft.core.server.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.core.platform.jvm.ClientCounters;
import dev.huck.raft.core.platform.jvm.CommandStatistics;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives what the state machine reports while it runs a command: key lookups and nested commands. Every node runs a
 * write, and a read may run twice, but only one run counts, so that the sum over all nodes is right. Nothing here is
 * replicated. State machine thread only.
 */
public final class ExecutionObserver {
    private CommandStatistics statistics = new CommandStatistics();
    private Consumer<String> errorCodes = code -> {};
    private Function<Command, @Nullable CommandSpec> specs = command -> null;
    private ObjIntConsumer<Command> monitors = (command, database) -> {};

    private boolean isCounting;
    private long hits;
    private long misses;
    /** The last error that a script got from a command; null if there was none. */
    private @Nullable String scriptError;

    /**
     * Sets where the reports go.
     *
     * @param commandSpecs returns the description of a command; null for an unknown command
     * @param scriptMonitors receives each command that a script calls, with its database
     */
    public void reportTo(
            ClientCounters counters,
            Function<Command, @Nullable CommandSpec> commandSpecs,
            ObjIntConsumer<Command> scriptMonitors) {
        statistics = counters.calls;
        errorCodes = counters.errors::add;
        specs = commandSpecs;
        monitors = scriptMonitors;
    }

    /**
     * Starts a run. Its lookups are dropped unless {@link #end} follows.
     *
     * @param counts false if another node counts the command
     */
    public void begin(boolean counts) {
        isCounting = counts;
        hits = 0;
        misses = 0;
    }

    /**
     * Ends a run whose reply goes to the client.
     *
     * @param hasError whether the reply has an error, which the client's node counts in place of the script's last error
     */
    public void end(boolean hasError) {
        if (isCounting) {
            statistics.addLookups(hits, misses);
        }
        if (!hasError) {
            countScriptError();
        }
        scriptError = null;
        isCounting = false;
    }

    void lookedUp(boolean isHit) {
        if (isHit) {
            hits++;
        } else {
            misses++;
        }
    }

    void ranInTransaction(Command command, @Nullable String error) {
        CommandSpec spec = isCounting ? specs.apply(command) : null;
        if (spec != null && !spec.flags().contains("internal")) {
            statistics.of(spec).count(error);
        }
    }

    void ranInScript(Command command, int database, @Nullable String error) {
        monitors.accept(command, database);
        ranInTransaction(command, error);
        if (isCounting && error != null) {
            countScriptError();
            scriptError = error;
        }
    }

    private void countScriptError() {
        if (scriptError != null) {
            errorCodes.accept(scriptError.substring(0, Math.max(0, scriptError.indexOf(' '))));
        }
    }
}

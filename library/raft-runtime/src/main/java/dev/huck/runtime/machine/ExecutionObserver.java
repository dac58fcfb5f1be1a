package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.logging.AuditLog.Actor;
import dev.huck.runtime.logging.RedactedCommand;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.metrics.CommandStatistics;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Receives what the state machine reports while it runs a command: key lookups and nested commands. Every node runs a
 * write, and a read may run twice, but only one run counts, so that the sum over all nodes is right. Nothing here is
 * replicated. State machine thread only.
 */
public final class ExecutionObserver {
    private static final int MAX_FAILED_LINES = 100;

    private CommandStatistics statistics = new CommandStatistics();
    private Consumer<String> errorCodes = code -> {};
    private Function<Command, @Nullable CommandSpec> specs = command -> null;
    private ObjIntConsumer<Command> monitors = (command, database) -> {};

    private Predicate<String> mayBeAudited = name -> false;

    /** @param database negative for the database of the client's connection */
    private record AuditedCommand(
            RedactedCommand command, int database, @Nullable String error) {}

    /** The nested commands of the current run that need an audit line. */
    private final Set<AuditedCommand> audited = new LinkedHashSet<>();

    private boolean isCounting;
    private long hits;
    private long misses;
    /** The last error that a script got from a command; null if there was none. */
    private @Nullable String scriptError;

    /**
     * Sets where the reports go.
     *
     * @param commandSpecs returns the description of a command; null for an unknown command
     * @param auditedNames tells quickly whether a command of a name may need an audit line
     * @param scriptMonitors receives each command that a script calls, with its database
     */
    public void reportTo(
            ClientCounters counters,
            Function<Command, @Nullable CommandSpec> commandSpecs,
            Predicate<String> auditedNames,
            ObjIntConsumer<Command> scriptMonitors) {
        mayBeAudited = auditedNames;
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
        if (!audited.isEmpty()) {
            audited.clear();
        }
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

    /** Whether the last run had nested commands that need an audit line. */
    public boolean hasAuditedCommands() {
        return !audited.isEmpty();
    }

    /**
     * Writes the audit lines of the last run.
     *
     * @param actor null unless the client is this node's, so that neither other nodes nor a replay write a line
     */
    public void audit(@Nullable Actor actor) {
        if (actor != null) {
            for (AuditedCommand each : audited) {
                AuditLog.write(each.database < 0 ? actor : actor.inDatabase(each.database), each.command, each.error);
            }
        }
        audited.clear();
    }

    void ranInTransaction(Command command, @Nullable String error) {
        ranNested(command, -1, error);
    }

    private void ranNested(Command command, int database, @Nullable String error) {
        // A script may loop, so its lines are limited. The commands that have failed never displace the others.
        if (mayBeAudited.test(command.name())
                && audited.size() < (error == null ? 2 : 1) * MAX_FAILED_LINES
                && AuditLog.isAudited(specs.apply(command))) {
            audited.add(new AuditedCommand(RedactedCommand.of(command), database, error));
        }
        CommandSpec spec = isCounting ? specs.apply(command) : null;
        if (spec != null && !spec.flags().contains("internal")) {
            statistics.of(spec).count(error);
        }
    }

    void ranInScript(Command command, int database, @Nullable String error) {
        monitors.accept(command, database);
        ranNested(command, database, error);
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

package dev.huck.runtime.logging;

import dev.huck.common.PathNames;
import dev.huck.common.Texts;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Writes the lines that say who changed the cluster, and with which outcome. Thread-safe. */
public final class AuditLog {
    /** The flag of the commands that get a line. */
    private static final String FLAG = "audit";

    private static final Logger LOG = EngineLogger.of("dev.huck.audit");

    /**
     * Who has sent a command.
     *
     * @param user null for a client that has not logged in, and for the process itself
     * @param forwardedFor the address for which the client claims to act; empty for none
     */
    public record Actor(@Nullable String user, String address, String forwardedFor, String group, int database) {
        /** Returns the program that embeds the node. */
        public static Actor inProcess(String group) {
            return new Actor(null, "in-process", "", group, 0);
        }

        public Actor inGroup(String other) {
            return new Actor(user, address, forwardedFor, other, database);
        }

        public Actor inDatabase(int other) {
            return new Actor(user, address, forwardedFor, group, other);
        }
    }

    private AuditLog() {}

    public static boolean isAudited(@Nullable CommandSpec spec) {
        return spec != null && spec.flags().contains(FLAG);
    }

    /** @param error the error reply; null if the command has succeeded */
    public static void write(Actor actor, RedactedCommand command, @Nullable String error) {
        if (error != null && error.startsWith("NOAUTH ")) {
            return; // A stranger could otherwise fill the log, and push out the lines that matter.
        }
        String outcome = outcome(error);
        StringBuilder line = new StringBuilder("audit: user=")
                .append(actor.user == null ? "-" : value(actor.user))
                .append(" addr=")
                .append(value(actor.address));
        if (!actor.forwardedFor.isEmpty()) {
            line.append(" for=").append(value(actor.forwardedFor));
        }
        if (!actor.group.equals(Groups.DEFAULT)) {
            line.append(" group=").append(value(actor.group));
        }
        if (actor.database != 0) {
            line.append(" db=").append(actor.database);
        }
        line.append(" command=").append(quoted(command.text()));
        line.append(" outcome=").append(outcome);
        if (error != null && !outcome.equals("ok")) {
            line.append(" error=").append(quoted(command.shownError(error)));
        }
        LOG.info("{}", line);
    }

    /**
     * Writes the line for a call of the API once that call has ended, and returns a stage that completes after the line.
     *
     * @param equivalent the command that does the same
     */
    public static <T> CompletionStage<T> ofCall(String group, Command equivalent, CompletionStage<T> call) {
        // The new future checks for deadlocks as the call's future does, and gets the same exception, not a wrapped
        // one.
        CompletableFuture<T> logged = call.toCompletableFuture().newIncompleteFuture();
        call.whenComplete((result, failure) -> {
            write(Actor.inProcess(group), RedactedCommand.of(equivalent), failure == null ? null : error(failure));
            if (failure == null) {
                logged.complete(result);
            } else {
                logged.completeExceptionally(failure);
            }
        });
        return logged;
    }

    /**
     * Writes the line for a restore at the start, which names the user of the operating system.
     *
     * @param failure null if the restore has succeeded
     */
    public static void writeRestore(Options options, @Nullable Throwable failure) {
        String text = "--restore "
                + Texts.withoutUrlSecrets(PathNames.describe(options.restore().orElseThrow()))
                + options.restoreBefore()
                        .map(point -> " --restore-before " + point)
                        .orElse("");
        write(
                new Actor(System.getProperty("user.name"), "start", "", Groups.DEFAULT, 0),
                new RedactedCommand(text, true),
                failure == null ? null : error(failure));
    }

    /** Writes the line for the first start of a group after a forced configuration. The offline tool's user is unknown. */
    public static void writeForcedConfiguration(String group) {
        write(new Actor(null, "start", "", group, 0), new RedactedCommand("huck-log force-config", true), null);
    }

    /** Returns the error reply that corresponds to an exception. */
    private static String error(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof HuckException ? String.valueOf(cause.getMessage()) : "ERR " + cause;
    }

    private static String outcome(@Nullable String error) {
        if (error == null || error.startsWith("NOREPLY ")) {
            return "ok";
        }
        if (error.startsWith("NOPERM ") || error.startsWith("ERR ACL failure ")) {
            return "denied";
        }
        return error.startsWith("UNKNOWN ") ? "unknown" : "failed";
    }

    private static String value(String text) {
        return text.matches("[\\w\\[][\\w.:@\\[\\]-]{0,99}") ? text : quoted(RedactedCommand.shortened(text));
    }

    /** Leaves only printable ASCII, so that no text can end the field or the line, or control a terminal. */
    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each == '"' || each == '\\') {
                quoted.append('\\').append(each);
            } else if (each >= ' ' && each <= '~') {
                quoted.append(each);
            } else {
                quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) each));
            }
        }
        return quoted.append('"').toString();
    }
}

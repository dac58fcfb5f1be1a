package dev.huck.coordination.lock;

import dev.huck.coordination.feature.PathArgument;
import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code LOCK ACQUIRE} or of another command that acquires something and may block. */
final class LockAcquireRequest {
    static final long DEFAULT_TTL_NANOS = 30_000_000_000L;

    final SynchronizationPrimitiveKind kind;
    final String path;
    /** The value of a candidate in an election; otherwise empty. */
    final String value;

    /** The number of permits requested from a semaphore; otherwise 1. */
    int permits = 1;

    /** The number of parties that a barrier waits for; otherwise 1. */
    final int parties;

    boolean isShared;
    /** The session that the client named; null if the command uses an implicit session. */
    @Nullable
    UUID session;

    /** The id of the command's implicit session, chosen by the client's node. */
    @Nullable
    UUID implicitSession;

    long ttl;

    @Nullable
    String label;

    String as = "";
    /** The request number; 0 if the client gave none. */
    long request;

    long timeoutNanos = LockClaim.NEVER;

    /** Whether the option {@code QUEUE} was given: the command replies at once, and its claim stays in the queue. */
    boolean isQueueOnly;

    private LockAcquireRequest(SynchronizationPrimitiveKind kind, Command command) {
        this.kind = kind;
        this.path = PathArgument.of(command, 1);
        this.value = kind == SynchronizationPrimitiveKind.ELECTION ? LockArguments.text(command, 2, "a value") : "";
        this.parties = kind.isBarrier() ? LockArguments.count(command, 2, "the number of parties") : 1;
    }

    /**
     * Parses an acquire command.
     *
     * @param kind the kind of primitive that the command acquires
     * @param command the command; its first argument is the subcommand
     * @throws CommandException if the command is invalid
     */
    static LockAcquireRequest of(SynchronizationPrimitiveKind kind, Command command) {
        LockAcquireRequest parsed = new LockAcquireRequest(kind, command);
        for (int at = fixedArgumentCount(kind); at < command.count(); at++) {
            String word = command.length(at) > 10 ? "" : command.string(at).toUpperCase(Locale.ROOT);
            boolean isFlag = parsed.flag(word);
            if (!isFlag && (at + 1 == command.count() || !parsed.option(word, command, ++at))) {
                throw new CommandException("ERR '" + word + "' can't be used here, or lacks its value; see "
                        + command.name().toUpperCase(Locale.ROOT) + " HELP");
            }
        }
        parsed.check();
        return parsed;
    }

    /** Returns the number of arguments before the options. */
    static int fixedArgumentCount(SynchronizationPrimitiveKind kind) {
        return kind == SynchronizationPrimitiveKind.ELECTION || kind.isBarrier() ? 3 : 2;
    }

    private boolean flag(String word) {
        switch (word) {
            case "SHARED" -> isShared = kind == SynchronizationPrimitiveKind.LOCK;
            case "QUEUE" -> isQueueOnly = true;
            default -> {
                return false;
            }
        }
        return !word.equals("SHARED") || isShared;
    }

    private boolean option(String word, Command command, int at) {
        switch (word) {
            case "SESSION" -> session = SessionIdArgument.of(command, at);
            case "OWN" -> implicitSession = SessionIdArgument.of(command, at);
            case "TTL" -> ttl = LockArguments.ttl(command, at);
            case "LABEL" -> label = LockArguments.text(command, at, "a label");
            case "AS" -> as = LockArguments.text(command, at, "a name");
            case "REQUEST" -> request = LockArguments.positive(command, at, "REQUEST");
            case "WAIT" -> timeoutNanos = LockArguments.waitNanos(command, at);
            case "PERMITS" -> {
                permits = LockArguments.count(command, at, "PERMITS");
                return kind == SynchronizationPrimitiveKind.SEMAPHORE;
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void check() {
        if (session != null && (ttl > 0 || label != null)) {
            throw new CommandException("ERR TTL and LABEL are set by SESSION OPEN, so leave them out with SESSION");
        }
        if (session == null && (isQueueOnly || request > 0 || !as.isEmpty())) {
            throw new CommandException(
                    "ERR QUEUE, REQUEST and AS need a SESSION, so that the request can be found again");
        }
        if (isQueueOnly && timeoutNanos != LockClaim.NEVER) {
            throw new CommandException("ERR use QUEUE or WAIT, not both");
        }
        if (ttl == 0) {
            ttl = DEFAULT_TTL_NANOS;
        }
    }

    boolean mayBlock() {
        return timeoutNanos > 0 && !isQueueOnly;
    }

    LockClaim.Holder holder() {
        return new LockClaim.Holder(as, kind == SynchronizationPrimitiveKind.SEMAPHORE ? request : 0);
    }
}

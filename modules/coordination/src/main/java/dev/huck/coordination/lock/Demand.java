package dev.huck.coordination.lock;

import dev.huck.coordination.part.PathArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code LOCK ACQUIRE} or of another command that acquires something and may block. */
final class Demand {
    static final long DEFAULT_TTL = 30_000_000_000L;

    final Kind kind;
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
    UUID own;

    long ttl;

    @Nullable
    String label;

    String as = "";
    /** The request number; 0 if the client gave none. */
    long request;

    long patience = Claim.NEVER;

    /** Whether the option {@code QUEUE} was given: the command replies at once, and its claim stays in the queue. */
    boolean stays;

    private Demand(Kind kind, Command command) {
        this.kind = kind;
        this.path = PathArgument.of(command, 1);
        this.value = kind == Kind.ELECTION ? Arguments.text(command, 2, "a value") : "";
        this.parties = kind.gathers() ? Arguments.count(command, 2, "the number of parties") : 1;
    }

    /**
     * Parses an acquire command.
     *
     * @param kind the kind of primitive that the command acquires
     * @param command the command; its first argument is the subcommand
     * @throws CommandException if the command is invalid
     */
    static Demand of(Kind kind, Command command) {
        Demand demand = new Demand(kind, command);
        for (int at = fixed(kind); at < command.count(); at++) {
            String word = command.length(at) > 10 ? "" : command.string(at).toUpperCase(Locale.ROOT);
            boolean isFlag = demand.flag(word);
            if (!isFlag && (at + 1 == command.count() || !demand.option(word, command, ++at))) {
                throw new CommandException("ERR '" + word + "' can't be used here, or lacks its value; see "
                        + command.name().toUpperCase(Locale.ROOT) + " HELP");
            }
        }
        demand.check();
        return demand;
    }

    /** Returns the number of arguments before the options. */
    static int fixed(Kind kind) {
        return kind == Kind.ELECTION || kind.gathers() ? 3 : 2;
    }

    private boolean flag(String word) {
        switch (word) {
            case "SHARED" -> isShared = kind == Kind.LOCK;
            case "QUEUE" -> stays = true;
            default -> {
                return false;
            }
        }
        return !word.equals("SHARED") || isShared;
    }

    private boolean option(String word, Command command, int at) {
        switch (word) {
            case "SESSION" -> session = Arguments.session(command, at);
            case "OWN" -> own = Arguments.session(command, at);
            case "TTL" -> ttl = Arguments.ttl(command, at);
            case "LABEL" -> label = Arguments.text(command, at, "a label");
            case "AS" -> as = Arguments.text(command, at, "a name");
            case "REQUEST" -> request = Arguments.positive(command, at, "REQUEST");
            case "WAIT" -> patience = Arguments.wait(command, at);
            case "PERMITS" -> {
                permits = Arguments.count(command, at, "PERMITS");
                return kind == Kind.SEMAPHORE;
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
        if (session == null && (stays || request > 0 || !as.isEmpty())) {
            throw new CommandException(
                    "ERR QUEUE, REQUEST and AS need a SESSION, so that the request can be found again");
        }
        if (stays && patience != Claim.NEVER) {
            throw new CommandException("ERR use QUEUE or WAIT, not both");
        }
        if (ttl == 0) {
            ttl = DEFAULT_TTL;
        }
    }

    boolean mayWait() {
        return patience > 0 && !stays;
    }

    Claim.Holder holder() {
        return new Claim.Holder(as, kind == Kind.SEMAPHORE ? request : 0);
    }
}

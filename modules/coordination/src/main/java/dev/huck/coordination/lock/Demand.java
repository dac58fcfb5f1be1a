package dev.huck.coordination.lock;

import dev.huck.coordination.part.PathArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a command asks for that may have to wait: {@code LOCK ACQUIRE} and its like. */
final class Demand {
    static final long DEFAULT_TTL = 30_000_000_000L;

    final Kind kind;
    final String path;
    /** What a candidate stands for; else empty. */
    final String value;

    /** Those of a semaphore that are wanted, else 1. */
    int permits = 1;

    /** How many a barrier waits for, else 1. */
    final int parties;

    boolean isShared;
    /** The client's; null if the command has one of its own. */
    @Nullable
    UUID session;

    /** The command's own session, named by the client's node. */
    @Nullable
    UUID own;

    long ttl;

    @Nullable
    String label;

    String as = "";
    /** 0 for none. */
    long request;

    /** In nanoseconds. */
    long patience = Claim.NEVER;

    /** Whether to answer at once, and keep the place. */
    boolean stays;

    private Demand(Kind kind, Command command) {
        this.kind = kind;
        this.path = PathArgument.of(command, 1);
        this.value = kind == Kind.ELECTION ? Arguments.text(command, 2, "a value") : "";
        this.parties = kind.gathers() ? Arguments.count(command, 2, "the number of parties") : 1;
    }

    /**
     * Reads a command.
     *
     * @param kind of what it wants
     * @param command the command; its first argument is the subcommand
     * @throws CommandException if it is invalid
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

    /** @return the number of arguments before the options */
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

package dev.huck.coordination.lock;

import dev.huck.coordination.part.PathArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that release, renew and show existing claims. {@link Acquisition} runs the commands that acquire.
 */
final class ClaimCommands {
    private final Locks locks;
    private final Report report;

    ClaimCommands(Locks locks, Report report) {
        this.locks = locks;
        this.report = report;
    }

    static void checkToken(Command command) {
        PathArgument.of(command, 1);
        Arguments.token(command, 2);
    }

    static void checkRelease(Command command) {
        checkToken(command);
        request(command);
    }

    static void checkWait(Command command) {
        checkToken(command);
        patience(command);
    }

    static void checkSize(Command command) {
        PathArgument.of(command, 1);
        size(command);
    }

    private @Nullable Place find(Command command, Kind... kinds) {
        Place place = locks.places.get(PathArgument.of(command, 1));
        if (place != null) {
            place.require(kinds);
        }
        return place;
    }

    private @Nullable Claim granted(Command command, Kind... kinds) {
        Place place = find(command, kinds);
        return place == null ? null : place.granted.get(Arguments.token(command, 2));
    }

    void release(Kind kind, Command command, Reply reply) {
        Claim claim = granted(command, kind);
        Long request = request(command);
        if (claim != null && request == null && claim.requests.size() > 1) {
            // Releasing an arbitrary request would be unsafe too: a retry of the command would release another one.
            throw new CommandException("ERR this token was acquired " + claim.requests.size()
                    + " times, and nothing was released: name the one to release with REQUEST and its number");
        }
        reply.integer(claim != null && locks.release(claim, request) ? 1 : 0);
    }

    private static @Nullable Long request(Command command) {
        if (command.count() == 3) {
            return null;
        }
        if (command.count() != 5 || !command.is(3, "REQUEST")) {
            throw new CommandException("ERR after the token, only REQUEST and its number can follow");
        }
        return Arguments.positive(command, 4, "REQUEST");
    }

    void renew(Command command, Reply reply, Kind... kinds) {
        Claim claim = granted(command, kinds);
        if (claim == null) {
            throw new CommandException("ENDED this token no longer holds anything: stop what needed it");
        }
        locks.renew(claim.session);
        reply.integer(claim.session.ttl / 1_000_000_000L);
    }

    void get(Command command, Reply reply, Kind... kinds) {
        Place place = find(command, kinds);
        reply.value(place == null ? null : report.place(place));
    }

    void list(Command command, Reply reply, Kind... kinds) {
        String prefix = command.count() == 1 ? "/" : Arguments.text(command, 1, "a prefix");
        reply.value(locks.below(prefix).stream()
                .filter(place -> List.of(kinds).contains(place.kind))
                .map(report::place)
                .toList());
    }

    void leader(Command command, Reply reply) {
        Claim leader = leader(command);
        reply.value(leader == null ? null : report.leader(leader));
    }

    private @Nullable Claim leader(Command command) {
        Place place = find(command, Kind.ELECTION);
        return place == null || place.granted.isEmpty()
                ? null
                : place.granted.firstEntry().getValue();
    }

    /** Blocks until the election has a leader whose token is larger than the token in the command. */
    void observe(WriteContext context, Command command, Reply reply) {
        Claim leader = leader(command);
        if (leader != null && leader.token > Arguments.token(command, 2)) {
            reply.value(report.leader(leader));
        } else if (!waits(context, command, Topics.election(command.string(1)))) {
            reply.nil();
        }
    }

    /** Leaves a double barrier, and blocks until the other parties have left too. */
    void leave(WriteContext context, Command command, Reply reply) {
        Place place = find(command, Kind.DOUBLE_BARRIER);
        long token = Arguments.token(command, 2);
        Claim claim = place == null ? null : place.granted.get(token);
        if (claim != null) {
            locks.release(claim, null);
        }
        if (place == null || !place.hasCompanions(token)) {
            reply.integer(1);
        } else if (!waits(context, command, Topics.left(place.path))) {
            reply.nil();
        }
    }

    private static boolean waits(WriteContext context, Command command, String topic) {
        long patience = patience(command);
        return patience > 0
                && context.await(
                        patience == Claim.NEVER ? Duration.ZERO : Duration.ofNanos(patience), Topics.bytes(topic));
    }

    static long patience(Command command) {
        if (command.count() == 3) {
            return Claim.NEVER;
        }
        if (command.count() != 5 || !command.is(3, "WAIT")) {
            throw new CommandException("ERR after the token, only WAIT and a number of seconds can follow");
        }
        return Arguments.wait(command, 4);
    }

    /** Creates a semaphore, or changes its size. Holders keep their permits. */
    void set(WriteContext context, Command command, Reply reply) {
        int permits = size(command);
        Place semaphore = find(command, Kind.SEMAPHORE);
        if (semaphore == null) {
            locks.requireRoom();
            semaphore = new Place(PathArgument.of(command, 1), Kind.SEMAPHORE, permits);
            locks.places.put(semaphore.path, semaphore);
        }
        locks.resize(semaphore, permits);
        reply.ok();
    }

    private static int size(Command command) {
        return Arguments.count(command, 2, "the number of permits");
    }

    void delete(WriteContext context, Command command, Reply reply) {
        Place semaphore = find(command, Kind.SEMAPHORE);
        if (semaphore != null && !semaphore.isIdle()) {
            throw new CommandException(
                    "INUSE " + semaphore.path + " has holders or waiters: see SEMAPHORE GET " + semaphore.path);
        }
        reply.integer(semaphore != null && locks.places.remove(semaphore.path, semaphore) ? 1 : 0);
    }
}

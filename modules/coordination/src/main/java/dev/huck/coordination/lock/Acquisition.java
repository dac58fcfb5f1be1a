package dev.huck.coordination.lock;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.UUID;

/**
 * Runs the commands that acquire a lock, leadership, permits or a barrier, and may block. A claim is replicated state,
 * but the blocked connection is not, so the same request sent again to any node finds its claim. A blocked command that
 * is woken up only checks the state of its claim.
 */
final class Acquisition {
    static final String ENDED =
            "ENDED the session has ended, and everything that it held was released: open another one";

    private final Locks locks;

    Acquisition(Locks locks) {
        this.locks = locks;
    }

    void run(Demand demand, WriteContext context, Reply reply) {
        if (context.hasWaited()) {
            look(demand, context, reply);
        } else {
            ask(demand, context, reply);
        }
    }

    private void ask(Demand demand, WriteContext context, Reply reply) {
        Place place = place(demand);
        Session session = session(demand);
        Claim claim = place.find(session, demand.holder());
        if (claim == null || !claim.requests.contains(demand.request)) {
            long past = session.past.find(demand.request, demand.path, demand.as);
            if (demand.request > 0 && past != PastRequests.UNKNOWN) {
                answerPast(past, reply);
                return;
            }
            session.past.forget(demand.path, demand.as);
        }
        if (claim == null) {
            locks.requireRoom();
            claim = new Claim(place, session, demand.holder(), demand.isShared, demand.permits, demand.value);
            locks.add(claim, demand.request);
        } else {
            requireSame(claim, demand);
            claim.requests.add(demand.request);
        }
        if (claim.isGranted()) {
            granted(claim, reply);
        } else if (demand.stays) {
            locks.patience(claim, Claim.NEVER);
            reply.nil();
        } else if (demand.patience == 0) {
            locks.release(claim, demand.request);
            reply.nil();
        } else {
            waitFor(claim, demand, context, reply);
        }
    }

    /**
     * A request that finds an existing claim gets that claim's token, so it must ask for the same mode, permits and
     * value.
     */
    private static void requireSame(Claim claim, Demand demand) {
        if (claim.isShared && !demand.isShared) {
            throw new CommandException(
                    "ERR you hold this lock SHARED: release it first. Two holders that wait for each other would wait forever");
        }
        if (claim.isShared != demand.isShared && claim.requests.contains(demand.request)) {
            throw new CommandException("ERR this repeats a request that was not SHARED: release the lock first,"
                    + " or give this REQUEST a new number");
        }
        if (claim.permits != demand.permits) {
            throw new CommandException("ERR this repeats a request with PERMITS " + claim.permits
                    + ": for more permits, give this REQUEST a new number");
        }
        if (!claim.value.equals(demand.value)) {
            throw new CommandException(
                    "ERR you already campaign with another value: resign first," + " or campaign AS another name");
        }
    }

    private static void answerPast(long token, Reply reply) {
        if (token == PastRequests.OVER) {
            throw new CommandException(
                    "OVER this request was released, or not granted in time: give the next one a larger number");
        }
        reply.integer(token);
    }

    private void granted(Claim claim, Reply reply) {
        if (claim.session.isOwn && claim.place.kind == Kind.BARRIER) {
            locks.end(claim.session); // A party holds nothing after it has passed a barrier.
        } else if (claim.session.isOwn) {
            locks.renew(claim.session);
        }
        reply.integer(claim.token);
    }

    private void waitFor(Claim claim, Demand demand, WriteContext context, Reply reply) {
        long now = locks.clock.now();
        locks.patience(claim, demand.patience < Claim.NEVER - now ? now + demand.patience : Claim.NEVER);
        // The timeout is stored in the claim, which outlives the connection, so the command blocks without one.
        if (!context.await(Duration.ZERO, topic(demand, claim.session))) {
            locks.withdraw(claim, demand.request);
            reply.error(
                    "BUSY nothing was done: commands can't wait while the cluster is forming, nor in a client session"
                            + " (RAFT SESSION). Try again, or use QUEUE or WAIT 0");
        }
    }

    private static byte[] topic(Demand demand, Session session) {
        return Topics.bytes(Topics.request(demand.path, session.id, demand.as, demand.request));
    }

    /** Checks the claim of a blocked command that has been woken up. */
    private void look(Demand demand, WriteContext context, Reply reply) {
        UUID id = demand.session != null ? demand.session : demand.own;
        Session session = id == null ? null : locks.sessions.find(id);
        if (session == null) {
            reply.error(ENDED);
            return;
        }
        Place place = locks.places.get(demand.path);
        Claim claim = place == null ? null : place.find(session, demand.holder());
        if (claim == null || !claim.requests.contains(demand.request)) {
            long token = session.past.find(demand.request, demand.path, demand.as);
            if (session.isOwn) {
                locks.end(session);
            }
            reply.value(token > 0 ? token : null);
        } else if (claim.isGranted()) {
            granted(claim, reply);
        } else {
            if (session.isOwn) {
                locks.stillWaits(session);
            }
            context.await(Duration.ZERO, topic(demand, session));
        }
    }

    private Session session(Demand demand) {
        if (demand.session != null) {
            Session session = locks.live(demand.session);
            if (session == null) {
                throw new CommandException(ENDED);
            }
            if (session.isOwn) {
                throw new CommandException(
                        "ERR this session belongs to a single command: open another one with SESSION OPEN");
            }
            return session;
        }
        if (demand.own == null) {
            throw new CommandException("ERR this command needs a SESSION here");
        }
        Session own = locks.sessions.find(demand.own);
        if (own != null) {
            return own;
        }
        locks.requireRoom();
        locks.requireRoomForSession();
        return locks.open(demand.own, demand.label == null ? "" : demand.label, demand.ttl, true);
    }

    /** Finds the primitive that a request names, or creates it without adding it to the state yet. */
    private Place place(Demand demand) {
        Place place = locks.places.get(demand.path);
        if (place == null && demand.kind == Kind.SEMAPHORE) {
            throw new CommandException("ERR there is no semaphore " + demand.path + ": create it with SEMAPHORE SET "
                    + demand.path + " and the number of permits");
        }
        if (place == null) {
            return new Place(demand.path, demand.kind, demand.parties);
        }
        place.require(demand.kind);
        if (demand.kind == Kind.SEMAPHORE && demand.permits > place.capacity) {
            throw new CommandException(
                    "ERR " + demand.path + " has only " + place.capacity + " permits; you asked for " + demand.permits);
        }
        if (demand.kind.gathers() && demand.parties != place.capacity) {
            throw new CommandException("ERR the barrier " + demand.path + " is waiting for " + place.capacity
                    + " parties, not " + demand.parties);
        }
        return place;
    }
}

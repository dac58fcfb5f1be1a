package dev.huck.coordination.lock;

import dev.huck.coordination.feature.CommandVersions;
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
final class LockAcquireCommands {
    private final LockState locks;

    LockAcquireCommands(LockState locks) {
        this.locks = locks;
    }

    void run(LockAcquireRequest request, WriteContext context, Reply reply) {
        if (context.hasWaited()) {
            resume(request, context, reply);
        } else {
            acquire(request, context, reply);
        }
    }

    private void acquire(LockAcquireRequest request, WriteContext context, Reply reply) {
        SynchronizationPrimitive primitive = primitive(request);
        LockSession session = session(request);
        LockClaim claim = primitive.find(session, request.holder());
        if (claim == null || !claim.requests.contains(request.request)) {
            long past = session.finishedRequests.find(request.request, request.path, request.as);
            if (request.request > 0 && past != FinishedLockRequests.UNKNOWN) {
                answerFinishedRequest(past, reply);
                return;
            }
            session.finishedRequests.forget(request.path, request.as);
        }
        if (claim == null) {
            locks.requireCapacity();
            locks.hold.requireGrants(request.kind);
            if (context.version() >= CommandVersions.GRANT_HOLD && !request.kind.isBarrier()) {
                locks.hold.recordClaim(session.ttl);
            }
            claim = new LockClaim(
                    primitive, session, request.holder(), request.isShared, request.permits, request.value);
            locks.add(claim, request.request);
        } else {
            requireSame(claim, request);
            claim.requests.add(request.request);
        }
        if (claim.isGranted()) {
            granted(claim, reply);
        } else if (request.isQueueOnly) {
            locks.setWaitDeadline(claim, LockClaim.NEVER);
            reply.nil();
        } else if (request.timeoutNanos == 0) {
            locks.release(claim, request.request);
            reply.nil();
        } else {
            waitFor(claim, request, context, reply);
        }
    }

    /**
     * A request that finds an existing claim gets that claim's token, so it must ask for the same mode, permits and
     * value.
     */
    private static void requireSame(LockClaim claim, LockAcquireRequest request) {
        if (claim.isShared && !request.isShared) {
            throw new CommandException(
                    "ERR you hold this lock SHARED: release it first. Two holders that wait for each other would wait forever");
        }
        if (claim.isShared != request.isShared && claim.requests.contains(request.request)) {
            throw new CommandException("ERR this repeats a request that was not SHARED: release the lock first,"
                    + " or give this REQUEST a new number");
        }
        if (claim.permits != request.permits) {
            throw new CommandException("ERR this repeats a request with PERMITS " + claim.permits
                    + ": for more permits, give this REQUEST a new number");
        }
        if (!claim.value.equals(request.value)) {
            throw new CommandException(
                    "ERR you already campaign with another value: resign first," + " or campaign AS another name");
        }
    }

    private static void answerFinishedRequest(long token, Reply reply) {
        if (token == FinishedLockRequests.FINISHED) {
            throw new CommandException(
                    "OVER this request was released, or not granted in time: give the next one a larger number");
        }
        reply.integer(token);
    }

    private void granted(LockClaim claim, Reply reply) {
        if (claim.session.isImplicit && claim.primitive.kind == SynchronizationPrimitiveKind.BARRIER) {
            locks.end(claim.session); // A party holds nothing after it has passed a barrier.
        } else if (claim.session.isImplicit) {
            locks.renew(claim.session);
        }
        reply.integer(claim.token);
    }

    private void waitFor(LockClaim claim, LockAcquireRequest request, WriteContext context, Reply reply) {
        long now = locks.clock.now();
        locks.setWaitDeadline(
                claim, request.timeoutNanos < LockClaim.NEVER - now ? now + request.timeoutNanos : LockClaim.NEVER);
        // The timeout is stored in the claim, which outlives the connection, so the command blocks without one.
        if (!context.await(Duration.ZERO, topic(request, claim.session))) {
            locks.withdraw(claim, request.request);
            reply.error(
                    "BUSY nothing was done: commands can't wait while the cluster is forming, nor in a client session"
                            + " (RAFT SESSION). Try again, or use QUEUE or WAIT 0");
        }
    }

    private static byte[] topic(LockAcquireRequest request, LockSession session) {
        return LockWakeupTopics.bytes(LockWakeupTopics.request(request.path, session.id, request.as, request.request));
    }

    /** Checks the claim of a blocked command that has been woken up. */
    private void resume(LockAcquireRequest request, WriteContext context, Reply reply) {
        UUID id = request.session != null ? request.session : request.implicitSession;
        LockSession session = id == null ? null : locks.sessions.find(id);
        if (session == null) {
            reply.error(LockState.ENDED);
            return;
        }
        SynchronizationPrimitive primitive = locks.primitives.get(request.path);
        LockClaim claim = primitive == null ? null : primitive.find(session, request.holder());
        if (claim == null || !claim.requests.contains(request.request)) {
            long token = session.finishedRequests.find(request.request, request.path, request.as);
            if (session.isImplicit) {
                locks.end(session);
            }
            reply.value(token > 0 ? token : null);
        } else if (claim.isGranted()) {
            granted(claim, reply);
        } else {
            if (session.isImplicit) {
                locks.confirmStillBlocked(session);
            }
            context.await(Duration.ZERO, topic(request, session));
        }
    }

    private LockSession session(LockAcquireRequest request) {
        if (request.session != null) {
            return locks.requireExplicit(request.session);
        }
        if (request.implicitSession == null) {
            throw new CommandException("ERR this command needs a SESSION here");
        }
        LockSession own = locks.sessions.find(request.implicitSession);
        if (own != null) {
            locks.acl.check(own);
            return own;
        }
        locks.requireCapacity();
        locks.requireSessionCapacity();
        locks.hold.requireGrants(request.kind);
        return locks.open(request.implicitSession, request.label == null ? "" : request.label, request.ttl, true);
    }

    /** Finds the primitive that a request names, or creates it without adding it to the state yet. */
    private SynchronizationPrimitive primitive(LockAcquireRequest request) {
        SynchronizationPrimitive primitive = locks.primitives.get(request.path);
        if (primitive == null && request.kind == SynchronizationPrimitiveKind.SEMAPHORE) {
            throw new CommandException("ERR there is no semaphore " + request.path + ": create it with SEMAPHORE SET "
                    + request.path + " and the number of permits");
        }
        if (primitive == null) {
            return new SynchronizationPrimitive(request.path, request.kind, request.parties);
        }
        primitive.requireKind(request.kind);
        if (request.kind == SynchronizationPrimitiveKind.SEMAPHORE && request.permits > primitive.capacity) {
            throw new CommandException("ERR " + request.path + " has only " + primitive.capacity
                    + " permits; you asked for " + request.permits);
        }
        if (request.kind.isBarrier() && request.parties != primitive.capacity) {
            throw new CommandException("ERR the barrier " + request.path + " is waiting for " + primitive.capacity
                    + " parties, not " + request.parties);
        }
        return primitive;
    }
}

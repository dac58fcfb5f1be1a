package dev.huck.coordination.lock;

import dev.huck.coordination.feature.PathArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that release, renew and show existing claims. {@link LockAcquireCommands} runs the commands that acquire.
 */
final class LockClaimCommands {
    private final LockState locks;
    private final LockReplyFormatter formatter;

    LockClaimCommands(LockState locks, LockReplyFormatter formatter) {
        this.locks = locks;
        this.formatter = formatter;
    }

    static void checkToken(Command command) {
        PathArgument.of(command, 1);
        LockArguments.token(command, 2);
    }

    static void checkRelease(Command command) {
        checkToken(command);
        request(command);
    }

    static void checkWait(Command command) {
        checkToken(command);
        timeoutNanos(command);
    }

    static void checkSize(Command command) {
        PathArgument.of(command, 1);
        size(command);
    }

    private @Nullable SynchronizationPrimitive find(Command command, SynchronizationPrimitiveKind... kinds) {
        SynchronizationPrimitive primitive = locks.primitives.get(PathArgument.of(command, 1));
        if (primitive != null) {
            primitive.requireKind(kinds);
        }
        return primitive;
    }

    private @Nullable LockClaim granted(Command command, SynchronizationPrimitiveKind... kinds) {
        SynchronizationPrimitive primitive = find(command, kinds);
        return primitive == null ? null : primitive.granted.get(LockArguments.token(command, 2));
    }

    void release(SynchronizationPrimitiveKind kind, Command command, Reply reply) {
        LockClaim claim = granted(command, kind);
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
        return LockArguments.positive(command, 4, "REQUEST");
    }

    void renew(Command command, Reply reply, SynchronizationPrimitiveKind... kinds) {
        LockClaim claim = granted(command, kinds);
        if (claim == null) {
            throw new CommandException("ENDED this token no longer holds anything: stop what needed it");
        }
        locks.acl.checkRenewalByToken(claim.session);
        locks.renew(claim.session);
        reply.integer(claim.session.ttl / 1_000_000_000L);
    }

    void get(Command command, Reply reply, SynchronizationPrimitiveKind... kinds) {
        SynchronizationPrimitive primitive = find(command, kinds);
        reply.value(primitive == null ? null : formatter.primitive(primitive));
    }

    static String prefix(Command command) {
        return command.count() == 1 ? "/" : LockArguments.text(command, 1, "a prefix");
    }

    void list(Command command, Reply reply, SynchronizationPrimitiveKind... kinds) {
        String prefix = prefix(command);
        String after = "";
        int count = Integer.MAX_VALUE;
        for (int at = 2; at < command.count(); at += 2) {
            boolean hasValue = at + 1 < command.count();
            if (hasValue && command.is(at, "COUNT")) {
                count = LockArguments.count(command, at + 1, "COUNT");
            } else if (hasValue && command.is(at, "AFTER")) {
                after = PathArgument.of(command, at + 1);
            } else {
                throw new CommandException("ERR after the prefix, only COUNT n and AFTER path can follow");
            }
        }
        reply.value(locks.withPrefix(prefix, after)
                .filter(primitive -> List.of(kinds).contains(primitive.kind))
                .limit(count)
                .map(formatter::primitive)
                .toList());
    }

    void leader(Command command, Reply reply) {
        LockClaim leader = leader(command);
        reply.value(leader == null ? null : formatter.leader(leader));
    }

    private @Nullable LockClaim leader(Command command) {
        SynchronizationPrimitive primitive = find(command, SynchronizationPrimitiveKind.ELECTION);
        return primitive == null || primitive.granted.isEmpty()
                ? null
                : primitive.granted.firstEntry().getValue();
    }

    /** Blocks until the election has a leader whose token is larger than the token in the command. */
    void observe(WriteContext context, Command command, Reply reply) {
        LockClaim leader = leader(command);
        if (leader != null && leader.token > LockArguments.token(command, 2)) {
            reply.value(formatter.leader(leader));
        } else if (!block(context, command, LockWakeupTopics.election(command.string(1)))) {
            reply.nil();
        }
    }

    /** Leaves a double barrier, and blocks until the other parties have left too. */
    void leave(WriteContext context, Command command, Reply reply) {
        SynchronizationPrimitive primitive = find(command, SynchronizationPrimitiveKind.DOUBLE_BARRIER);
        long token = LockArguments.token(command, 2);
        LockClaim claim = primitive == null ? null : primitive.granted.get(token);
        if (claim != null) {
            locks.release(claim, null);
        }
        if (primitive == null || !primitive.hasPartiesInside(token)) {
            reply.integer(1);
        } else if (!block(context, command, LockWakeupTopics.left(primitive.path))) {
            reply.nil();
        }
    }

    private static boolean block(WriteContext context, Command command, String topic) {
        long timeoutNanos = timeoutNanos(command);
        return timeoutNanos > 0
                && context.await(
                        timeoutNanos == LockClaim.NEVER ? Duration.ZERO : Duration.ofNanos(timeoutNanos),
                        LockWakeupTopics.bytes(topic));
    }

    static long timeoutNanos(Command command) {
        if (command.count() == 3) {
            return LockClaim.NEVER;
        }
        if (command.count() != 5 || !command.is(3, "WAIT")) {
            throw new CommandException("ERR after the token, only WAIT and a number of seconds can follow");
        }
        return LockArguments.waitNanos(command, 4);
    }

    /** Creates a semaphore, or changes its size. Holders keep their permits. */
    void set(WriteContext context, Command command, Reply reply) {
        int permits = size(command);
        SynchronizationPrimitive semaphore = find(command, SynchronizationPrimitiveKind.SEMAPHORE);
        if (semaphore == null) {
            locks.requireCapacity();
            semaphore = new SynchronizationPrimitive(
                    PathArgument.of(command, 1), SynchronizationPrimitiveKind.SEMAPHORE, permits);
            locks.primitives.put(semaphore.path, semaphore);
        }
        locks.resize(semaphore, permits);
        reply.ok();
    }

    private static int size(Command command) {
        return LockArguments.count(command, 2, "the number of permits");
    }

    void delete(WriteContext context, Command command, Reply reply) {
        SynchronizationPrimitive semaphore = find(command, SynchronizationPrimitiveKind.SEMAPHORE);
        if (semaphore != null && !semaphore.isIdle()) {
            throw new CommandException(
                    "INUSE " + semaphore.path + " has holders or waiters: see SEMAPHORE GET " + semaphore.path);
        }
        reply.integer(semaphore != null && locks.primitives.remove(semaphore.path, semaphore) ? 1 : 0);
    }
}

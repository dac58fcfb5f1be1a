package dev.huck.coordination.lock;

import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs the {@code SESSION} commands, which open, renew, close and show sessions. */
final class LockSessionCommands {
    private final LockState locks;
    private final LockReplyFormatter formatter;

    LockSessionCommands(LockState locks, LockReplyFormatter formatter) {
        this.locks = locks;
        this.formatter = formatter;
    }

    /** The parsed options of {@code SESSION OPEN}. */
    private record OpenOptions(@Nullable UUID id, String label, long ttl) {
        static OpenOptions of(Command command) {
            UUID id = null;
            String label = "";
            long ttl = LockAcquireRequest.DEFAULT_TTL_NANOS;
            for (int at = 1; at < command.count(); at += 2) {
                boolean hasValue = at + 1 < command.count();
                if (hasValue && command.is(at, "ID")) {
                    id = SessionIdArgument.of(command, at + 1);
                } else if (hasValue && command.is(at, "LABEL")) {
                    label = LockArguments.text(command, at + 1, "a label");
                } else if (hasValue && command.is(at, "TTL")) {
                    ttl = LockArguments.ttl(command, at + 1);
                } else {
                    throw new CommandException("ERR use SESSION OPEN [TTL seconds] [LABEL text] [ID uuid]");
                }
            }
            return new OpenOptions(id, label, ttl);
        }
    }

    static void checkOpen(Command command) {
        OpenOptions.of(command);
    }

    void open(WriteContext context, Command command, Reply reply) {
        OpenOptions options = OpenOptions.of(command);
        UUID id = options.id != null ? options.id : random(context.random());
        LockSession known = locks.findForWrite(id);
        if (known != null) {
            locks.renew(known); // This is a retry: the reply to the first attempt was lost.
        } else {
            locks.requireSessionCapacity();
            locks.open(id, options.label, options.ttl, false);
        }
        reply.text(id.toString());
    }

    /** A random UUID (version 4). */
    private static UUID random(RandomGenerator random) {
        long high = (random.nextLong() & ~0xf000L) | 0x4000L;
        return new UUID(high, random.nextLong() >>> 2 | Long.MIN_VALUE);
    }

    void renew(WriteContext context, Command command, Reply reply) {
        LockSession session = locks.findForWrite(SessionIdArgument.of(command, 1));
        if (session == null) {
            throw new CommandException(LockState.ENDED);
        }
        locks.renew(session);
        reply.integer(session.ttl / 1_000_000_000L);
    }

    void close(WriteContext context, Command command, Reply reply) {
        LockSession session = locks.findForWrite(SessionIdArgument.of(command, 1));
        if (session != null) {
            locks.end(session);
        }
        reply.integer(session == null ? 0 : 1);
    }

    void get(Command command, Reply reply) {
        LockSession session = locks.findUnexpired(SessionIdArgument.of(command, 1));
        reply.value(session == null ? null : formatter.sessionWithKeys(session));
    }

    /** Replies with one session at a time, because the heap may be full of them. */
    void list(Command command, Reply reply) {
        Collection<LockSession> sessions = locks.sessions.all();
        int count = Integer.MAX_VALUE;
        for (int at = 1; at < command.count(); at += 2) {
            boolean hasValue = at + 1 < command.count();
            if (hasValue && command.is(at, "AFTER")) {
                sessions = locks.sessions.after(SessionIdArgument.of(command, at + 1));
            } else if (hasValue && command.is(at, "COUNT")) {
                count = LockArguments.count(command, at + 1, "COUNT");
            } else {
                throw new CommandException("ERR use SESSION LIST [AFTER id] [COUNT sessions]");
            }
        }
        List<LockSession> page = sessions.stream().limit(count).toList();
        reply.array(page.size());
        page.forEach(session -> reply.value(formatter.session(session)));
    }
}

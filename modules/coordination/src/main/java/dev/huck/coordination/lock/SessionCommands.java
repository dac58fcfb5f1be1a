package dev.huck.coordination.lock;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Runs the {@code SESSION} commands, which open, renew, close and show sessions. */
final class SessionCommands {
    private final Locks locks;
    private final Report report;

    SessionCommands(Locks locks, Report report) {
        this.locks = locks;
        this.report = report;
    }

    /** The parsed options of {@code SESSION OPEN}. */
    private record Wanted(@Nullable UUID id, String label, long ttl) {
        static Wanted of(Command command) {
            UUID id = null;
            String label = "";
            long ttl = Demand.DEFAULT_TTL;
            for (int at = 1; at < command.count(); at += 2) {
                boolean hasValue = at + 1 < command.count();
                if (hasValue && command.is(at, "ID")) {
                    id = Arguments.session(command, at + 1);
                } else if (hasValue && command.is(at, "LABEL")) {
                    label = Arguments.text(command, at + 1, "a label");
                } else if (hasValue && command.is(at, "TTL")) {
                    ttl = Arguments.ttl(command, at + 1);
                } else {
                    throw new CommandException("ERR use SESSION OPEN [TTL seconds] [LABEL text] [ID uuid]");
                }
            }
            return new Wanted(id, label, ttl);
        }
    }

    static void checkOpen(Command command) {
        Wanted.of(command);
    }

    void open(WriteContext context, Command command, Reply reply) {
        Wanted wanted = Wanted.of(command);
        UUID id = wanted.id != null ? wanted.id : random(context.random());
        Session known = locks.live(id);
        if (known != null) {
            locks.renew(known); // This is a retry: the reply to the first attempt was lost.
        } else {
            locks.requireRoomForSession();
            locks.open(id, wanted.label, wanted.ttl, false);
        }
        reply.text(id.toString());
    }

    /** A random UUID (version 4). */
    private static UUID random(RandomGenerator random) {
        long high = (random.nextLong() & ~0xf000L) | 0x4000L;
        return new UUID(high, random.nextLong() >>> 2 | Long.MIN_VALUE);
    }

    void renew(WriteContext context, Command command, Reply reply) {
        Session session = locks.live(Arguments.session(command, 1));
        if (session == null) {
            throw new CommandException(Acquisition.ENDED);
        }
        locks.renew(session);
        reply.integer(session.ttl / 1_000_000_000L);
    }

    void close(WriteContext context, Command command, Reply reply) {
        Session session = locks.live(Arguments.session(command, 1));
        if (session != null) {
            locks.end(session);
        }
        reply.integer(session == null ? 0 : 1);
    }

    void get(Command command, Reply reply) {
        Session session = locks.live(Arguments.session(command, 1));
        reply.value(session == null ? null : report.session(session));
    }

    void list(Reply reply) {
        reply.value(report.sessions());
    }
}

package dev.huck.coordination.lock;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client that uses locks as the manual recommends: it renews its session on one connection, and blocks on another. It
 * sometimes pauses for longer than its lease, and may die at the end.
 */
final class Owner implements StormProgram {
    private static final long SECOND = 1_000_000_000L;
    private static final long TTL = 8 * SECOND;
    /**
     * How long before its lease expires the client stops trusting the lock, as the manual recommends for this time to
     * live.
     */
    private static final long MARGIN = 2 * SECOND;

    private static final int CONTROL = 0;
    private static final String[] WANTED = {
        "lock acquire /a", "lock acquire /a", "lock acquire /b", "lock acquire /b SHARED", "election campaign /c me"
    };

    private final RandomGenerator random;
    private final Resource resource;
    private final boolean clocksAreGood;
    private final boolean dies;

    private String session;
    private boolean isOpen;
    /** When the last acknowledged renewal was sent. */
    private long renewed;

    private long sent;
    private int request;
    /** The acquire command that is outstanding or has been granted. */
    private @Nullable Command wanted;

    private long token;
    /** Whether the client is releasing the lock. */
    private boolean gives;

    private long pausedUntil;
    private boolean finishes;
    private boolean isFinished;

    /**
     * Creates a client with a random session id.
     *
     * @param clocksAreGood whether the clocks are accurate, so that a lease lasts for its full time to live
     * @param dies whether the client dies without releasing its lock, after all other faults have ended
     */
    Owner(RandomGenerator random, Resource resource, boolean clocksAreGood, boolean dies) {
        this.random = random;
        this.resource = resource;
        this.clocksAreGood = clocksAreGood;
        this.dies = dies;
        this.session = id();
    }

    private String id() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    @Override
    public int connections() {
        return 2;
    }

    @Override
    public @Nullable Command next(int connection, long nanos) {
        if (nanos < pausedUntil) {
            return null;
        }
        return connection == CONTROL ? control(nanos) : acquire();
    }

    private @Nullable Command control(long nanos) {
        Command held = token == 0 || gives ? null : wanted;
        if (held != null && !held.is(2, "SHARED")) { // The client also writes after a pause, whose length it does not know.
            resource.write(held.string(1), token, session, clocksAreGood && nanos < renewed + TTL - MARGIN);
        }
        if (!finishes && random.nextInt(100) == 0) {
            pausedUntil = nanos + random.nextLong(2 * TTL);
            return null;
        }
        if (!isOpen) {
            sent = nanos;
            return Command.of("session", "open", "TTL", TTL / SECOND, "ID", session);
        }
        if (nanos - renewed > TTL / 3) {
            sent = nanos;
            return Command.of("session", "renew", session);
        }
        gives |= held != null && (finishes || random.nextInt(5) == 0);
        return gives ? release() : null;
    }

    /**
     * Returns the release command, which is repeated until it is answered. The client stops using the lock with the
     * first attempt.
     */
    private @Nullable Command release() {
        Command held = wanted;
        if (held == null) {
            return null;
        }
        String word = held.name().equals("lock") ? "release" : "resign";
        return Command.of(held.name(), word, held.string(1), token, "REQUEST", request);
    }

    private @Nullable Command acquire() {
        if (!isOpen || token > 0) {
            return null;
        }
        if (wanted == null) {
            request++;
            String words = WANTED[finishes ? 0 : random.nextInt(WANTED.length)] + " SESSION " + session + " REQUEST "
                    + request;
            String[] parts = words.split(" ", 2);
            wanted = Command.of(parts[0], (Object[]) parts[1].split(" "));
        }
        return wanted;
    }

    @Override
    public void answered(int connection, Command command, @Nullable String answer, long nanos) {
        boolean isMine = false;
        for (int i = 0; i < command.count(); i++) {
            isMine |= command.string(i).equals(session);
        }
        if (command.is(0, "release") || command.is(0, "resign")) {
            if (token == command.integer(2)) {
                token = 0;
                gives = false;
                wanted = null;
                isFinished = finishes;
            }
        } else if (!isMine) {
            return; // The reply belongs to an earlier session.
        } else if (answer != null && answer.startsWith("ENDED ")) {
            session = id();
            isOpen = false;
            wanted = null;
            token = 0;
            gives = false;
            request = 0;
        } else if (connection == CONTROL) {
            isOpen = true;
            renewed = sent;
        } else if (answer == null || answer.startsWith("OVER ")) {
            wanted = null;
        } else {
            if (!answer.matches("[0-9]+")) {
                throw new AssertionError(command + " is answered by " + answer);
            }
            token = Long.parseLong(answer);
            gives = false;
            resource.granted(token, session);
        }
    }

    /** Does nothing, because the client sends the same command again. */
    @Override
    public void unanswered(int connection, Command command) {}

    @Override
    public void finish() {
        finishes = true;
        pausedUntil = 0;
        isFinished = dies;
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }
}

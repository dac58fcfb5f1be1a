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
final class LockOwnerClient implements StormProgram {
    private static final long SECOND = 1_000_000_000L;
    private static final long TTL = 8 * SECOND;
    /**
     * How long before its lease expires the client stops trusting the lock, as the manual recommends for this time to
     * live.
     */
    private static final long MARGIN = 2 * SECOND;

    private static final int CONTROL = 0;
    private static final String[] ACQUIRE_COMMANDS = {
        "lock acquire /a", "lock acquire /a", "lock acquire /b", "lock acquire /b SHARED", "election campaign /c me"
    };

    private final RandomGenerator random;
    private final FencedResource resource;
    private final boolean hasReliableClocks;
    private final boolean dies;

    private String session;
    private boolean isOpen;
    /** When the last acknowledged renewal was sent. */
    private long renewedAt;

    private long sentAt;
    private int request;
    /** The acquire command that is outstanding or has been granted. */
    private @Nullable Command pendingAcquire;

    private long token;
    /** Whether the client is releasing the lock. */
    private boolean isReleasing;

    private long pausedUntil;
    private boolean isFinishing;
    private boolean isFinished;

    /**
     * Creates a client with a random session id.
     *
     * @param hasReliableClocks whether the clocks are accurate, so that a lease lasts for its full time to live
     * @param dies whether the client dies without releasing its lock, after all other faults have ended
     */
    LockOwnerClient(RandomGenerator random, FencedResource resource, boolean hasReliableClocks, boolean dies) {
        this.random = random;
        this.resource = resource;
        this.hasReliableClocks = hasReliableClocks;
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
        Command held = token == 0 || isReleasing ? null : pendingAcquire;
        // The client also writes after a pause, whose length it does not know.
        if (held != null && !held.is(2, "SHARED")) {
            resource.write(held.string(1), token, session, hasReliableClocks && nanos < renewedAt + TTL - MARGIN);
        }
        if (!isFinishing && random.nextInt(100) == 0) {
            pausedUntil = nanos + random.nextLong(2 * TTL);
            return null;
        }
        if (!isOpen) {
            sentAt = nanos;
            return Command.of("session", "open", "TTL", TTL / SECOND, "ID", session);
        }
        if (nanos - renewedAt > TTL / 3) {
            sentAt = nanos;
            return Command.of("session", "renew", session);
        }
        isReleasing |= held != null && (isFinishing || random.nextInt(5) == 0);
        return isReleasing ? release() : null;
    }

    /**
     * Returns the release command, which is repeated until it is answered. The client stops using the lock with the
     * first attempt.
     */
    private @Nullable Command release() {
        Command held = pendingAcquire;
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
        if (pendingAcquire == null) {
            request++;
            String words = ACQUIRE_COMMANDS[isFinishing ? 0 : random.nextInt(ACQUIRE_COMMANDS.length)] + " SESSION "
                    + session + " REQUEST " + request;
            String[] parts = words.split(" ", 2);
            pendingAcquire = Command.of(parts[0], (Object[]) parts[1].split(" "));
        }
        return pendingAcquire;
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
                isReleasing = false;
                pendingAcquire = null;
                isFinished = isFinishing;
            }
        } else if (!isMine) {
            return; // The reply belongs to an earlier session.
        } else if (answer != null && answer.startsWith("ENDED ")) {
            session = id();
            isOpen = false;
            pendingAcquire = null;
            token = 0;
            isReleasing = false;
            request = 0;
        } else if (connection == CONTROL) {
            isOpen = true;
            renewedAt = sentAt;
        } else if (answer == null || answer.startsWith("OVER ")) {
            pendingAcquire = null;
        } else {
            if (!answer.matches("[0-9]+")) {
                throw new AssertionError(command + " is answered by " + answer);
            }
            token = Long.parseLong(answer);
            isReleasing = false;
            resource.granted(token, session);
        }
    }

    /** Does nothing, because the client sends the same command again. */
    @Override
    public void unanswered(int connection, Command command) {}

    @Override
    public void finish() {
        isFinishing = true;
        pausedUntil = 0;
        isFinished = dies;
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }
}

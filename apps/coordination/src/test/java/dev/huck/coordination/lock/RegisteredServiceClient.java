package dev.huck.coordination.lock;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A service that registers with a key of its session, and renews the session. When the faults have ended, the service
 * is killed, and the program only waits until the key is gone.
 */
final class RegisteredServiceClient implements StormProgram {
    static final long SECOND = 1_000_000_000L;
    static final long TTL = 5 * SECOND;

    private enum Phase {
        OPENING,
        REGISTERING,
        RENEWING,
        KILLED,
        GONE
    }

    private final RandomGenerator random;
    private Phase phase = Phase.OPENING;
    private String session;
    private long answeredAt;
    private long killedAt = -1;

    RegisteredServiceClient(RandomGenerator random) {
        this.random = random;
        this.session = newId();
    }

    static String path(String session) {
        return "/services/" + session;
    }

    private String newId() {
        return new UUID(random.nextLong(), random.nextLong()).toString();
    }

    @Override
    public @Nullable Command next(int connection, long nanos) {
        boolean isDue = nanos - answeredAt > TTL / 3;
        return switch (phase) {
            case OPENING -> Command.of("session", "open", "ttl", TTL / SECOND, "id", session);
            case REGISTERING -> Command.of("blob", "put", path(session), "address", "session", session);
            case RENEWING -> isDue ? Command.of("session", "renew", session) : null;
            case KILLED -> observe(nanos);
            case GONE -> null;
        };
    }

    /**
     * Reads the key. Some simulated clusters use the first peer protocol, which has no ticks, so an overdue key is left
     * to writes that only advance the time.
     */
    private Command observe(long nanos) {
        killedAt = killedAt < 0 ? nanos : killedAt;
        return nanos - killedAt > TTL + SECOND && random.nextBoolean()
                ? Command.of("session", "renew", new UUID(0, 0))
                : Command.of("key", "get", path(session));
    }

    @Override
    public void answered(int connection, Command command, @Nullable String answer, long nanos) {
        answeredAt = nanos;
        if (phase == Phase.KILLED) {
            phase = command.is(0, "get") && answer == null ? Phase.GONE : Phase.KILLED;
        } else if (answer != null && answer.startsWith("ENDED ")) {
            session = newId();
            phase = Phase.OPENING;
        } else if (answer != null && answer.startsWith("ERR ")) {
            throw new AssertionError(command + " is answered by " + answer);
        } else {
            phase = phase == Phase.OPENING ? Phase.REGISTERING : Phase.RENEWING;
        }
    }

    /** Does nothing, because the client sends the same command again. */
    @Override
    public void unanswered(int connection, Command command) {}

    @Override
    public void finish() {
        phase = Phase.KILLED;
    }

    @Override
    public boolean isFinished() {
        return phase == Phase.GONE;
    }
}

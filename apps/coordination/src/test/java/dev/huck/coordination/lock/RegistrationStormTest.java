package dev.huck.coordination.lock;

import static dev.huck.coordination.lock.RegisteredServiceClient.SECOND;
import static dev.huck.coordination.lock.RegisteredServiceClient.TTL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.Coordinator;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.testkit.storm.Storm;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Registers services on simulated clusters with injected faults. After each log entry, exactly those services must be
 * registered whose last renewal is less than their time to live ago, where a time without entries counts as one second
 * at most. {@code -Dhuck.storm.seeds=1000} runs more seeds.
 */
@Tag("long")
@Timeout(value = 1, unit = TimeUnit.HOURS) // Long enough for a thousand seeds.
class RegistrationStormTest {
    private static final int SEEDS = Integer.getInteger("huck.storm.seeds", 40);
    private static final long FROM = Long.getLong("huck.storm.from", 1);

    /** The interval of ticks, and a little time to commit one. */
    private static final long EXPIRY_DELAY = 600_000_000L;

    private static final Pattern REGISTRATION = Pattern.compile("/services/[0-9a-f-]+");

    private int survivedOutages;
    private int promptDeletions;

    /**
     * One applied write or tick.
     *
     * @param command null for a tick
     * @param keys the registrations afterwards
     */
    private record Step(@Nullable Command command, Set<String> keys) {}

    /** What the manual promises for one session. */
    private static final class ExpectedSession {
        long renewedAt;
        long countedNanos;
        boolean isRegistered;
        boolean hasSeenOutage;
    }

    @Test
    void serviceStaysRegisteredThroughLongOutagesAndIsGoneSoonAfterItsDeath() {
        for (long seed = FROM; seed < FROM + SEEDS; seed++) {
            TreeMap<Long, Step> log = new TreeMap<>();
            // Without jumps of the clocks, a gap between the times of entries is an outage. A flipped bit would record
            // a wrong state.
            Storm.of(() -> new RecordingCoordinator(log))
                    .programs(random -> Stream.generate(() -> new RegisteredServiceClient(random))
                            .limit(4)
                            .toList())
                    .without("wall-clock", "wild-clock", "bit-flip")
                    .from(seed)
                    .seeds(1)
                    .run();
            check(seed, log);
        }
        System.out.printf(
                "%d seeds: %d keys outlived an outage longer than their time to live; %d were deleted on time%n",
                SEEDS, survivedOutages, promptDeletions);
        assertTrue(survivedOutages > 0, "no run had an outage longer than the time to live: run more seeds");
        assertTrue(promptDeletions >= SEEDS, "too few registrations were deleted on time");
    }

    private void check(long seed, Map<Long, Step> log) {
        Map<String, ExpectedSession> sessions = new HashMap<>();
        long previous = 0;
        for (Map.Entry<Long, Step> step : log.entrySet()) {
            long now = step.getKey();
            Command command = step.getValue().command();
            if (command != null && command.name().equals("blob")) {
                ExpectedSession owner = sessions.get(command.string(4));
                if (owner != null) {
                    owner.isRegistered = true;
                }
            } else {
                advance(sessions, now - previous, now);
                previous = now;
                if (command != null) {
                    renew(sessions, command, now);
                }
            }
            Set<String> expected = sessions.entrySet().stream()
                    .filter(each -> each.getValue().isRegistered)
                    .map(each -> RegisteredServiceClient.path(each.getKey()))
                    .collect(Collectors.toCollection(TreeSet::new));
            assertEquals(expected, step.getValue().keys(), "seed " + seed + " at " + now);
        }
    }

    private void advance(Map<String, ExpectedSession> sessions, long gap, long now) {
        for (ExpectedSession session : sessions.values()) {
            session.countedNanos += Math.min(gap, SECOND);
            session.hasSeenOutage |= session.isRegistered && gap > TTL;
            if (session.isRegistered && session.countedNanos >= TTL && now - session.renewedAt <= TTL + EXPIRY_DELAY) {
                promptDeletions++;
            }
        }
        sessions.values().removeIf(session -> session.countedNanos >= TTL);
    }

    private void renew(Map<String, ExpectedSession> sessions, Command command, long now) {
        String id = command.string(command.count() - 1);
        ExpectedSession session =
                command.is(0, "open") ? sessions.computeIfAbsent(id, same -> new ExpectedSession()) : sessions.get(id);
        if (session != null) {
            survivedOutages += session.hasSeenOutage ? 1 : 0;
            session.hasSeenOutage = false;
            session.countedNanos = 0;
            session.renewedAt = now;
        }
    }

    /** A coordinator that records its writes and ticks by their replicated time. */
    @SuppressWarnings("ReferenceEquality")
    private static final class RecordingCoordinator extends ForwardingMachine {
        private final Map<Long, Step> log;

        RecordingCoordinator(Map<Long, Step> log) {
            super(new Coordinator());
            this.log = log;
        }

        @Override
        public void command(Applier applier, Command command) {
            if (applier.caller() != Caller.NONE || command.is(0, "get")) {
                super.command(applier, command);
                return;
            }
            applier.write(
                    (context, same, reply) -> {
                        try {
                            commands().run(context, same, reply);
                        } finally {
                            addStep(context, Command.of(same.name(), arguments(same)));
                        }
                    },
                    command);
        }

        /** Copies the arguments, because the engine may reuse a command's buffer. */
        private static Object[] arguments(Command command) {
            return Stream.iterate(0, i -> i < command.count(), i -> i + 1)
                    .map(command::string)
                    .toArray();
        }

        private void addStep(WriteContext context, @Nullable Command command) throws IOException {
            CapturedReply listing = new CapturedReply();
            commands().run(context, Command.of("ls"), listing);
            Set<String> keys = REGISTRATION
                    .matcher(Objects.requireNonNull(listing.text()))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.toCollection(TreeSet::new));
            log.putIfAbsent(context.nanos(), new Step(command, keys));
        }

        @Override
        public void tick(WriteContext context) throws IOException {
            super.tick(context);
            addStep(context, null);
        }
    }
}

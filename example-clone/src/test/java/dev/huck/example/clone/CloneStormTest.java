package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.example.clone.command.transaction.ClientTransaction;
import dev.huck.example.clone.command.transaction.SelectedDatabaseApplier;
import dev.huck.example.clone.command.transaction.TransactionCommands;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.storm.Storm;
import dev.huck.raft.testkit.storm.StormFailure;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Runs the clone on simulated clusters with injected faults, and checks that the simulation detects planted bugs. */
@Tag("ci")
@Timeout(value = 1, unit = TimeUnit.HOURS) // The timeout is long enough for a thousand seeds.
class CloneStormTest {
    private static final CommandTable COMMANDS = new CloneMachine().commands();
    /** The commands that are left out because they need a persistent connection. */
    private static final List<String> EXCLUDED_COMMANDS = List.of("multi", "exec", "discard", "watch", "unwatch");

    /**
     * A script that stores everything that could differ between nodes: the time, a random number and a table's
     * iteration order.
     */
    private static final String NONDETERMINISTIC_SCRIPT =
            "local order = {} for key in pairs({a = 1, b = 2, [{}] = 3, [0.5] = 4}) do"
                    + " order[#order + 1] = tostring(key) end"
                    + " return redis.call('SET', KEYS[1], redis.call('TIME')[2] .. math.random() .. table.concat(order))";

    private static final int SEEDS = Integer.getInteger("huck.storm.seeds", 4);

    private final AtomicInteger checks = new AtomicInteger();

    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private final Logger pushBackLogger =
            (Logger) LoggerFactory.getLogger("dev.huck.runtime.blocking.UndeliveredPopRestorer");

    @BeforeEach
    void listen() {
        warnings.start();
        pushBackLogger.addAppender(warnings);
    }

    @AfterEach
    void stopListening() {
        pushBackLogger.detachAppender(warnings);
    }

    /** The workload includes expiry, eviction and scripts. */
    @Test
    void allNodesHaveTheSameDataDespiteInjectedFaults() {
        mixed(CloneMachine::new)
                .seeds(SEEDS)
                .from(Long.getLong("huck.storm.from", 1))
                .run();
    }

    private static Storm mixed(Supplier<Machine> machines) {
        Map<RandomGenerator, RandomCommandGenerator> ofClients = new WeakHashMap<>();
        return Storm.of(machines)
                .commands(random -> command(
                        random,
                        ofClients.computeIfAbsent(
                                random,
                                same -> new RandomCommandGenerator(
                                        COMMANDS,
                                        new SplittableRandom(random.nextLong()),
                                        EXCLUDED_COMMANDS,
                                        "1",
                                        "2",
                                        "3",
                                        "100"))))
                .comparingStatesEvery(200);
    }

    @Test
    @Tag("long")
    void listsWithTransactionsAndBlockingPopsAreLinearizable() {
        // Redelivery is off, because pushing back an element that its client has received is not linearizable.
        lists(() -> redelivering(0))
                .seeds(SEEDS)
                .from(Long.getLong("huck.storm.from", 1))
                .run();
    }

    @Test
    @Tag("long")
    void noElementIsPoppedForADisconnectedClient() {
        assertNothingIsLost(disconnectingClients(() -> redelivering(0), false));
    }

    @Test
    @Tag("long")
    void elementPoppedBeforeLeaderLearnsOfDisconnectIsPushedBack() {
        assertNothingIsLost(onABadNetwork(disconnectingClients(() -> redelivering(0), true)));
    }

    @Test
    @Tag("long")
    void redeliveryLosesNoElementWhenNodesCrash() {
        assertNothingIsLost(disconnectingClients(() -> redelivering(1000), true, () -> false));
    }

    @Test
    @Tag("long")
    void simulationDetectsElementLostInACrashWhenRedeliveryIsOff() {
        StormFailure found = assertThrows(
                StormFailure.class,
                disconnectingClients(() -> redelivering(0), true).seeds(200)::run);
        assertTrue(found.getMessage().contains("taken for a client that had left"), found.getMessage());
    }

    @Test
    @Tag("long")
    void redeliveryDeliversNoElementTwiceUnlessANodeCrashes() {
        onABadNetwork(lists(() -> redelivering(4000)))
                .seeds(SEEDS)
                .from(Long.getLong("huck.storm.from", 1))
                .run();
    }

    @Test
    @Tag("long")
    void noCachedValueStaysStale() {
        caching(CloneMachine::new)
                .seeds(SEEDS)
                .from(Long.getLong("huck.storm.from", 1))
                .run();
        assertTrue(checks.get() > SEEDS, "only " + checks + " cached values were invalidated");
    }

    @Test
    @Tag("long")
    void simulationDetectsMissedInvalidationOfAnExpiredKey() {
        assertValueStaysStale(ClonePlantedBugs.omitsKeyReport("expired"));
    }

    @Test
    @Tag("long")
    void simulationDetectsMissedInvalidationOfAKeyThatAScriptHasRead() {
        assertValueStaysStale(ClonePlantedBugs.omitsKeyReport("nestedCommand"));
    }

    private void assertValueStaysStale(Supplier<Machine> planted) {
        StormFailure found = assertThrows(StormFailure.class, caching(planted).seeds(20)::run);
        assertTrue(found.getMessage().contains("stays stale"), found.getMessage());
    }

    private Storm caching(Supplier<Machine> machines) {
        return Storm.of(machines)
                .comparingStatesEvery(0)
                .programs(random -> List.of(
                        new CachingClientsWorkload(new SplittableRandom(random.nextLong()), checks::incrementAndGet)));
    }

    private static Machine redelivering(int millis) {
        CloneMachine machine = new CloneMachine();
        // The setting is changed directly, because after a command the state machine would assume that all members are
        // upgraded.
        machine.database()
                .configure(
                        null,
                        ReplicatedSettings.DEFAULT.with(
                                Command.of("config-set", ReplicatedSettings.REDELIVER_AFTER, millis)));
        return machine;
    }

    private void assertNothingIsLost(Storm disconnectingClients) {
        disconnectingClients
                .seeds(SEEDS)
                .from(Long.getLong("huck.storm.from", 1))
                .run();
        assertTrue(checks.get() > SEEDS, "only " + checks + " clients have left");
    }

    private Storm disconnectingClients(Supplier<Machine> machines, boolean pushesAtOnce) {
        return disconnectingClients(machines, pushesAtOnce, this::sessionHasEnded);
    }

    private Storm disconnectingClients(Supplier<Machine> machines, boolean pushesAtOnce, BooleanSupplier isExcused) {
        return Storm.of(machines).comparingStatesEvery(0).programs(random -> {
            warnings.list.clear();
            return List.of(new DisconnectingClientsWorkload(pushesAtOnce, checks::incrementAndGet, isExcused));
        });
    }

    /**
     * Whether a push-back was dropped because its session expired. In some simulations sessions last only a second, and
     * a write whose outcome is still unknown then can't be retried.
     */
    private boolean sessionHasEnded() {
        return !warnings.list.isEmpty()
                && warnings.list.remove(0).getFormattedMessage().contains("NOSESSION");
    }

    /** Injects only network faults, because a node that crashes can't push elements back. */
    private static Storm onABadNetwork(Storm storm) {
        return storm.only("loss", "duplicate", "reorder");
    }

    private static Storm lists(Supplier<Machine> machines) {
        return Storm.of(machines)
                .comparingStatesEvery(0)
                .programs(random -> List.of(new ListLinearizabilityWorkload(new SplittableRandom(random.nextLong()))));
    }

    private static Command command(RandomGenerator random, RandomCommandGenerator commands) {
        int choice = random.nextInt(40);
        if (choice == 0) {
            return limit(random);
        } else if (choice < 5) {
            return SelectedDatabaseApplier.wrap(COMMANDS, 1, commands.next());
        } else if (choice == 9) {
            return Command.of("EVAL", NONDETERMINISTIC_SCRIPT, 1, "uncertain");
        } else if (choice == 10) {
            return Command.of("PSETEX", "a", random.nextInt(1, 200), 0);
        } else if (choice == 11 || choice == 12) {
            return Command.of("HSETEX", "hash0", "FNX", "PX", random.nextInt(1, 200), "FIELDS", 1, choice, 0);
        } else if (choice == 13 || choice == 14) {
            return commands.nextStreamOrGeoCommand();
        } else if (choice > 8) {
            return commands.next();
        }
        ClientTransaction transaction = new ClientTransaction();
        for (int i = random.nextInt(5); i >= 0; i--) {
            transaction.add(Caller.NONE, commands.next());
        }
        return transaction.command(TransactionCommands.TRANSACTION);
    }

    private static Command limit(RandomGenerator random) {
        ReplicatedSettings.EvictionPolicy[] policies = ReplicatedSettings.EvictionPolicy.values();
        String policy = policies[random.nextInt(policies.length)].title;
        return Command.of(
                "config-set",
                ReplicatedSettings.MAX_MEMORY,
                200 * random.nextInt(5),
                ReplicatedSettings.POLICY,
                policy,
                ReplicatedSettings.HEAP_SIZE,
                8_000 * random.nextInt(3));
    }

    @Test
    @Tag("long")
    void simulationDetectsExpiryByEachNodesLocalClock() {
        assertNodesDiffer(ClonePlantedBugs.expiresByItsOwnClock());
    }

    @Test
    @Tag("long")
    void simulationDetectsHashFieldThatExpiresByEachNodesLocalClock() {
        assertNodesDiffer(ClonePlantedBugs.expiresFieldsByItsOwnClock());
    }

    @Test
    @Tag("long")
    void simulationDetectsScriptThatReadsEachNodesLocalClock() {
        assertNodesDiffer(ClonePlantedBugs.showsScriptsItsOwnClock());
    }

    @Test
    @Tag("long")
    void simulationDetectsEvictionThatEachNodeDecidesIndependently() {
        assertNodesDiffer(ClonePlantedBugs.evictsWithLocalRandomness());
    }

    private static void assertNodesDiffer(Supplier<Machine> planted) {
        StormFailure found = assertThrows(StormFailure.class, mixed(planted).seeds(20)::run);
        assertTrue(found.getMessage().matches("(?s).*(replicas agree|diverge).*"), found.getMessage());
    }

    @Test
    @Tag("long")
    void simulationDetectsElementPoppedForABlockedClientButNotReturned() {
        StormFailure found = assertThrows(
                StormFailure.class,
                lists(ClonePlantedBugs.losesElementAfterBlocking()).seeds(20)::run);
        assertTrue(found.getMessage().contains("not linearizable"), found.getMessage());
    }

    @Test
    @Tag("long")
    void simulationDetectsElementPoppedForADisconnectedClient() {
        StormFailure found = assertThrows(
                StormFailure.class,
                disconnectingClients(ClonePlantedBugs.popsForDisconnectedClients(), false)
                        .seeds(20)::run);
        assertTrue(found.getMessage().contains("taken for a client that had left"), found.getMessage());
    }

    @Test
    @Tag("long")
    void simulationDetectsUndeliveredElementThatIsNotPushedBack() {
        StormFailure found = assertThrows(
                StormFailure.class,
                onABadNetwork(disconnectingClients(ClonePlantedBugs.neverPushesBack(), true))
                        .seeds(200)::run);
        assertTrue(found.getMessage().contains("taken for a client that had left"), found.getMessage());
    }
}

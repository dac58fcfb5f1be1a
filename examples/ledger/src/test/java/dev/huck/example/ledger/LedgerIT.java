package dev.huck.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.client.HuckClient;
import dev.huck.example.ledger.Ledger.Posting;
import dev.huck.harness.Await;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Feed;
import dev.huck.raft.api.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs three processes of the ledger and PostgreSQL, and compares the customers' orders, the balances and the database. */
@Tag("long")
class LedgerIT {
    private static final long ALL_MONEY = 1_000_000_000_000L;

    private static StandaloneBuild build;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final List<LedgerProcess> nodes =
            Stream.generate(LedgerProcess::new).limit(3).toList();
    private final String[] addresses =
            nodes.stream().map(LedgerProcess::address).toArray(String[]::new);
    private final HuckClient client = HuckClient.connect(addresses);
    private final Feed<Posting> feed = client.feed(Posting.class);
    private final Traffic traffic = new Traffic(nodes);
    private final List<String> properties = new ArrayList<>();
    private JdbcTemplate database;
    private Path clusterFolder;
    private Path jar;

    @BeforeAll
    static void install(@TempDir Path buildFolder) throws Exception {
        RequiredPrograms.require("mvn");
        if (PostgresServer.programs().isEmpty()) {
            RequiredPrograms.skip("Debian's package postgresql is not installed");
        }
        build = new StandaloneBuild(buildFolder);
    }

    @AfterEach
    void stopAll() {
        traffic.close();
        client.close();
        nodes.forEach(LedgerProcess::kill);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring-boot.version", "spring-boot4.version"})
    void moneyAddsUpAndDatabaseHasEachPostingOnce(String versionProperty) throws Exception {
        String bootVersion = System.getProperty(versionProperty);
        jar = build.firstRelease(bootVersion);
        try (PostgresServer postgres = new PostgresServer()) {
            database = new JdbcTemplate(new DriverManagerDataSource(postgres.url()));
            database.execute(Files.readString(RepositoryPaths.resolve("examples/ledger/schema.sql")));
            properties.addAll(List.of(
                    "--spring.datasource.url=" + postgres.url(),
                    "--huck.node.expect=3",
                    "--huck.node.join=" + String.join(",", addresses),
                    "--huck.node.backup-directory=" + Files.createDirectory(folder.resolve("backups")),
                    "--management.endpoints.web.exposure.include=health,metrics",
                    "--management.endpoint.health.show-details=always"));
            startCluster("original");
            killLeaders();
            checkRefusalsAndActuator();
            upgrade(build.secondRelease(bootVersion));
            restore();
        }
    }

    private void startCluster(String name) throws Exception {
        clusterFolder = folder.resolve(name);
        for (LedgerProcess node : nodes) {
            node.start(jar, clusterFolder, properties);
        }
        for (LedgerProcess node : nodes) {
            node.awaitReady();
        }
    }

    private LedgerProcess killLeader() throws Exception {
        LedgerProcess leader = Await.value("a leader", () -> {
            String reply = client.call("RAFT", "LEADER") instanceof Result.Bulk bulk ? bulk.asString() : "";
            return nodes.stream()
                    .filter(node -> node.address().equals(reply))
                    .findFirst()
                    .orElse(null);
        });
        leader.kill();
        return leader;
    }

    private void restart(LedgerProcess node) throws Exception {
        node.start(jar, clusterFolder, properties);
        node.awaitReady();
    }

    private void killLeaders() throws Exception {
        traffic.resume();
        for (int kills = 0; kills < 2; kills++) {
            traffic.awaitProgress();
            restart(killLeader());
        }
        pauseAndAudit("killed leaders");

        // A kill may miss the moment between an insert and its stored position. So let the next leader repeat all
        // inserts.
        feed.forget("postgres");
        restart(killLeader());
        traffic.resume();
        pauseAndAudit("a repeated feed");
    }

    private void checkRefusalsAndActuator() throws Exception {
        String payment = "{\"from\":\"nobody\",\"to\":\"bank\",\"amount\":1}";
        assertTrue(traffic.post("/payments", "order-3", payment).body().startsWith("KEYREUSED"));
        assertTrue(traffic.post("/payments", "overdrawn", payment).body().startsWith("OVERDRAWN"));
        assertEquals(
                400,
                traffic.post("/payments", "negative", payment.replace("1", "-1"))
                        .statusCode());
        assertEquals(
                400, traffic.post("/payments", "incomplete", "{\"amount\":1}").statusCode());
        assertEquals(400, traffic.post("/holds", "no time", payment).statusCode());
        assertEquals(400, traffic.post("/payments", "", payment).statusCode());
        LedgerProcess node = nodes.get(0);
        assertTrue(node.get("/balances").contains("customer1"));
        assertTrue(node.get("/actuator/health/huck").contains("\"leader\""));
        assertTrue(node.get("/actuator/metrics/huck.has.leader").contains("measurements"));
        assertTrue(node.get("/actuator/metrics/huck.call").contains("huck.method"));
        assertTrue(node.get("/actuator/metrics/huck.service.timers").contains("measurements"));
    }

    private void upgrade(Path changedProgram) throws Exception {
        Ledger ledger = client.as(Ledger.class);
        jar = changedProgram;
        traffic.resume();
        for (LedgerProcess node : nodes) {
            traffic.awaitProgress();
            assertFalse(ledger.balances().containsKey("fees"), "a fee was charged while an old node ran");
            node.stop();
            restart(node);
        }
        Await.until("the new version's fee", () -> ledger.balances().containsKey("fees"));
        pauseAndAudit("a rolling upgrade");
    }

    /** Restores a moment at which holds were pending, after the database has received later postings. */
    private void restore() throws Exception {
        traffic.resume();
        traffic.awaitProgress();
        traffic.pause();
        Set<Long> keptOrders = Set.copyOf(traffic.expectedPayees.keySet());
        client.call("RAFT", "SESSION", "OPEN"); // This write follows all those orders in the log.
        properties.addAll(List.of(
                "--huck.node.restore=" + folder.resolve("backups"),
                "--huck.node.restore-release=true",
                "--huck.node.restore-before=" + client.lastIndex()));
        traffic.resume();
        pauseAndAudit("orders that will be undone");
        for (LedgerProcess node : nodes) {
            node.stop();
        }

        assertTrue(traffic.expectedPayees.keySet().retainAll(keptOrders));
        startCluster("restored");
        String oldPayment = "{\"from\":\"bank\",\"to\":\"customer3\",\"amount\":3}";
        assertEquals(200, traffic.post("/payments", "order-3", oldPayment).statusCode());
        traffic.resume();
        pauseAndAudit("a restore");
    }

    private void pauseAndAudit(String stage) throws Exception {
        traffic.awaitProgress();
        traffic.pause();
        Ledger ledger = client.as(Ledger.class);
        Await.until("all holds to end", () -> ledger.balances().get("(held)") == 0);
        Await.until("the relay to catch up", () -> feed.position("postgres") == feed.latest());

        List<Posting> rows = database.query(
                "SELECT number, payer, payee, amount FROM postings ORDER BY id",
                (row, index) -> new Posting(row.getLong(1), row.getString(2), row.getString(3), row.getLong(4)));
        Map<String, Long> balances = new TreeMap<>(Map.of("bank", ALL_MONEY));
        Map<Long, List<String>> payees = new TreeMap<>();
        long number = 0;
        for (Posting row : rows) {
            assertEquals(++number, row.number(), "a gap or a repetition after " + stage);
            balances.merge(row.from(), -row.amount(), Long::sum);
            balances.merge(row.to(), row.amount(), Long::sum);
            if (!row.to().equals("fees")) {
                payees.computeIfAbsent(row.amount(), amount -> new ArrayList<>())
                        .add(row.to());
            }
        }
        assertEquals(new TreeMap<>(traffic.expectedPayees), payees, stage);
        // The database's balances add up to all the money, because each row takes what it gives.
        assertEquals(balances, ledger.balances(), stage);
        System.out.println("after " + stage + ": " + payees.size() + " orders, " + rows.size() + " postings");
    }
}

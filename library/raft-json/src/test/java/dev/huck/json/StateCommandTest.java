package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code HUCK.STATE} on a node. Each test has a group of its own. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StateCommandTest {
    StoreKind stores = StoreKind.HEAP;

    @SuppressWarnings("NullAway.Init") // start() sets it
    private TestCluster cluster;

    private int groups;

    public record Job(@Nullable String queue, int priority, long cents, Optional<String> text) {}

    public record Rank(@Nullable String queue, int priority) {}

    @Emits(Job.class)
    public interface Jobs {
        @Write
        void put(String name, Job job);

        @Write
        void fill(int count);

        @Write
        void remove(String name);

        @Write
        void later(Duration delay, String name);

        @Write
        void on(Instant date, String name);

        @Write
        void fail(String reason, boolean isFault);

        @Write
        void failSoon();

        @Read
        long total();
    }

    public static final class Queue implements Jobs {
        private final Table<String, Job> jobs = Table.create();
        private final Index<Rank, Job> ranked = jobs.index(job -> new Rank(job.queue(), job.priority()));
        private final Table<Long, String> numbers = Table.create();
        private long total = Long.MAX_VALUE - 10;

        @Override
        public void put(String name, Job job) {
            jobs.put(name, job);
            total++;
            CallContext.emit(job);
        }

        @Override
        public void fill(int count) {
            for (long i = 0; i < count; i++) {
                numbers.put(i, "number " + i);
            }
        }

        @Override
        public void remove(String name) {
            jobs.remove(name);
        }

        @Override
        public void later(Duration delay, String name) {
            CallContext.schedule(Jobs.class, delay, same -> same.remove(name));
        }

        @Override
        public void on(Instant date, String name) {
            CallContext.schedule(Jobs.class, date, same -> same.remove(name));
        }

        @Override
        public void fail(String reason, boolean isFault) {
            throw isFault ? new IllegalStateException(reason) : new CommandException("ERR " + reason);
        }

        @Override
        public void failSoon() {
            CallContext.schedule(Jobs.class, Duration.ZERO, same -> same.fail("by a timer", false));
        }

        @Override
        public long total() {
            return ranked.size();
        }
    }

    public interface Bank {
        @Write
        void open(int accounts);
    }

    public static final class Accounts implements Bank {
        private final Map<String, Long> balances = new HashMap<>();
        private final transient List<String> cache = new ArrayList<>();
        private String owner = "anna";

        @Override
        public void open(int accounts) {
            IntStream.range(0, accounts).forEach(i -> balances.put("account-" + i, (long) i));
            cache.add(owner);
        }
    }

    @BeforeAll
    void start() {
        cluster = TestCluster.of(1, () -> Machines.of(Jobs.class, new Queue()))
                .kind("bank", () -> Machines.of(Bank.class, new Accounts()))
                .kind("hidden", () -> new ForwardingMachine(Machines.of(Bank.class, new Accounts())) {
                    @Override
                    public CommandTable commands() {
                        return CommandTable.EMPTY;
                    }
                })
                .options(stores::choose)
                .start();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private Client group(String kind) {
        return cluster.createGroup("group-" + ++groups, kind).client();
    }

    private static Job job(@Nullable String queue, int priority) {
        return new Job(queue, priority, 0, Optional.empty());
    }

    private static List<Result> elements(Result array) {
        return ((Result.Array) array.orThrow()).elements();
    }

    private static Map<String, Result> fields(Result map) {
        Map<String, Result> fields = new LinkedHashMap<>();
        for (var each = elements(map).iterator(); each.hasNext(); ) {
            fields.put(each.next().asString(), each.next());
        }
        return fields;
    }

    private static Result field(Result map, String name) {
        return Objects.requireNonNull(fields(map).get(name), name);
    }

    private static Result state(Client client, Object... arguments) {
        return client.send("huck.state", arguments).toCompletableFuture().join().orThrow();
    }

    /** Returns each row's id, and then its cells. */
    private static List<List<String>> rows(Result page) {
        return elements(field(page, "rows")).stream()
                .map(row -> elements(row).stream().map(Result::asString).toList())
                .toList();
    }

    /** Returns one column of all pages; the first column is 1. */
    private static List<String> column(int number, Client client, Object... arguments) {
        List<String> cells = new ArrayList<>();
        String cursor = "";
        do {
            Result page = state(
                    client,
                    Stream.concat(Stream.of(arguments), Stream.of("after", cursor))
                            .toArray());
            rows(page).forEach(row -> cells.add(row.get(number)));
            cursor = field(page, "next").asString();
        } while (!cursor.isEmpty());
        return cells;
    }

    private static String open(Client client, String part, String id) {
        StringBuilder json = new StringBuilder();
        long offset = 0;
        do {
            Result range = state(client, part, "open", id, "offset", offset);
            assertTrue(((Result.Bulk) field(range, "json")).bytes().length <= StateCommand.OPENED_BYTES);
            json.append(field(range, "json").asString());
            offset = field(range, "next").asLong();
        } while (offset != 0);
        return json.toString();
    }

    private static List<String> sizes(Client client) {
        return elements(state(client)).stream()
                .map(part -> field(part, "name").asString() + " "
                        + field(part, "size").asLong())
                .toList();
    }

    @Test
    void listsThePartsWithTheirSizesAndPagesThroughATable() {
        Client client = group("default");
        Jobs jobs = client.as(Jobs.class);
        jobs.put("first", new Job("mail", 1, Long.MIN_VALUE, Optional.of("a \"b\"")));
        jobs.put("second", job(null, 0));
        jobs.fill(120);

        assertEquals(
                "[jobs 2, ranked 2, numbers 120, @fields 1, @timers 0, @failures 0, @events 2, @consumers 0]",
                sizes(client).toString());
        Result page = state(client, "jobs");
        assertEquals(
                List.of("key", "queue", "priority", "cents", "text"),
                elements(field(page, "columns")).stream().map(Result::asString).toList());
        assertEquals(
                List.of("\"first\"", "\"mail\"", "1", "-9223372036854775808", "\"a \\\"b\\\"\""),
                rows(page).get(0).subList(1, 6));
        assertEquals(
                List.of("\"second\"", "null", "0", "0", "null"),
                rows(page).get(1).subList(1, 6));
        assertEquals(50, rows(state(client, "numbers")).size());
        assertEquals(IntStream.range(0, 120).mapToObj(Integer::toString).toList(), column(1, client, "numbers"));
        assertEquals(List.of(List.of("total", "\"total\"", "9223372036854775799")), rows(state(client, "@fields")));
    }

    @Test
    void findsRowsByKeyByPrefixAndByIndex() {
        Client client = group("default");
        Jobs jobs = client.as(Jobs.class);
        jobs.put("user", job("mail", 2));
        jobs.put("user:1", job("mail", 1));
        jobs.put("user:2", job("mails", 1));
        jobs.put("usher", job("mail", 1));
        jobs.put("z", job(null, 7));
        jobs.fill(120);

        assertEquals("[\"user\"]", column(1, client, "jobs", "key", "user").toString());
        assertEquals(
                "[\"user:1\", \"user:2\"]",
                column(1, client, "jobs", "prefix", "user:", "count", 1).toString());
        assertEquals(List.of(), column(1, client, "jobs", "key", "use"));
        assertEquals(
                "[\"number 11\"]", column(2, client, "numbers", "prefix", "11").toString());
        assertEquals(
                "[\"user:1\", \"usher\", \"user\"]",
                column(2, client, "ranked", "key", "mail", "count", 1).toString());
        assertEquals(4, column(2, client, "ranked", "prefix", "mai").size());
        assertEquals(
                "[\"user:1\", \"usher\"]",
                column(2, client, "ranked", "key", "mail, 1").toString());
        for (String shown : column(1, client, "ranked")) {
            assertEquals(shown, column(1, client, "ranked", "key", shown).get(0));
        }
        String id = rows(state(client, "ranked", "key", "{\"queue\":\"mails\"}"))
                .get(0)
                .get(0);
        assertEquals(
                "{\"key\":\"user:2\",\"row\":{\"cents\":0,\"priority\":1,\"queue\":\"mails\"}}",
                open(client, "ranked", id));
        jobs.remove("user:2");
        assertEquals(new Result.Nil(), state(client, "ranked", "open", id));
    }

    @Test
    void invalidArgumentsAreRefusedWithTheReason() {
        Map<List<String>, String> errors = Map.ofEntries(
                Map.entry(List.of("nothing"), "no such part"),
                Map.entry(List.of("numbers", "key", "x"), "invalid key (Long): it is not an integer"),
                Map.entry(List.of("ranked", "key", "mail, x"), "invalid key (queue, priority)"),
                Map.entry(List.of("ranked", "key", "{\"priority\":1}"), "without a gap"),
                Map.entry(List.of("ranked", "key", "{\"queue\":"), "not valid JSON"),
                Map.entry(List.of("ranked", "key", "{\"queue\":[]}"), "another type"),
                Map.entry(List.of("jobs", "key", "a", "prefix", "b"), "syntax error"),
                Map.entry(List.of("jobs", "key"), "syntax error"),
                Map.entry(List.of("jobs", "count", "1001"), "from 1 to 1000"),
                Map.entry(List.of("jobs", "open", "a", "offset", "-1"), "negative"),
                Map.entry(List.of("jobs", "after", "?"), "invalid cursor"),
                Map.entry(List.of("@timers", "after", "1"), "invalid cursor"),
                Map.entry(List.of("@events", "open", "x"), "invalid cursor"),
                Map.entry(List.of("@timers", "key", "1"), "only a table or an index"));
        errors.forEach((arguments, error) ->
                assertFails(CommandException.class, error, () -> state(cluster.client(), arguments.toArray())));
    }

    @Test
    void largeValuesAreCutInAListAndCanBeOpenedWhole() {
        Client client = group("default");
        String text = "é€".repeat(450_000);
        List<String> names =
                Stream.of("a", "b", "c").map(end -> "k".repeat(5_000) + end).toList();
        names.forEach(name -> client.as(Jobs.class).put(name, new Job("mail", 1, 1, Optional.of(text))));

        Result page = state(client, "jobs");
        assertEquals(1, rows(page).size());
        assertEquals("\"" + "é€".repeat(51) + "…", rows(page).get(0).get(5));
        assertTrue(field(page, "next").asString().length() < 600);
        List<String> ids = column(0, client, "jobs");
        assertEquals(3, ids.size());
        assertEquals(
                "{\"key\":\"" + names.get(1) + "\",\"row\":{\"cents\":1,\"priority\":1,\"queue\":\"mail\",\"text\":\""
                        + text + "\"}}",
                open(client, "jobs", ids.get(1)));
        assertTrue(open(client, "@events", column(0, client, "@events").get(2)).contains(text));
    }

    @Test
    void timersOfBothKindsAreListedInTheOrderInWhichTheyAreDue() {
        Client client = group("default");
        Jobs jobs = client.as(Jobs.class);
        jobs.later(Duration.ofDays(3), "third");
        jobs.on(Instant.parse("2200-01-01T00:00:00Z"), "fourth");
        jobs.on(Instant.now().plus(Duration.ofDays(2)), "second");
        jobs.later(Duration.ofDays(1), "first");

        assertEquals(List.of("4", "3", "1", "2"), column(1, client, "@timers", "count", 1));
        assertEquals(
                "{\"id\":2,\"due\":\"2200-01-01T00:00:00Z\",\"every\":null,\"method\":\"remove\",\"arguments\":{\"name\":\"fourth\"}}",
                open(client, "@timers", "2"));
    }

    @Test
    void newestFailuresOfTheProgramAndOfTimersAreKept() throws InterruptedException {
        Client client = group("default");
        Jobs jobs = client.as(Jobs.class);
        assertFails(CommandException.class, "refused", () -> jobs.fail("refused", false));
        assertTrue(client.send("huck.once", "key", "fail", "a bug", "1")
                .toCompletableFuture()
                .join()
                .isError());
        assertFails(CommandException.class, "internal error", () -> jobs.fail("x".repeat(20_000), true));
        jobs.failSoon();
        while (rows(state(client, "@failures")).size() < 3) {
            Thread.sleep(5);
        }

        List<List<String>> failures = rows(state(client, "@failures"));
        assertEquals(
                List.of(
                        "\"(timer)\"",
                        "\"fail\"",
                        "{\"reason\":\"by a timer\",\"isFault\":false}",
                        "\"ERR by a timer\""),
                failures.get(0).subList(3, 7));
        assertEquals("\"(too long to keep)\"", failures.get(1).get(5));
        assertTrue(open(client, "@failures", failures.get(1).get(0)).length() < 3_000);
        String bug = open(client, "@failures", failures.get(2).get(0));
        assertTrue(bug.contains("\"method\":\"fail\",\"arguments\":{\"reason\":\"a bug\",\"isFault\":true}"), bug);
        assertTrue(bug.contains("IllegalStateException: a bug\",\"at ") && bug.contains("Queue.fail("), bug);
        IntStream.range(0, 120)
                .mapToObj(i -> client.send("fail", i, true).toCompletableFuture())
                .toList()
                .forEach(reply -> assertTrue(reply.join().isError()));
        List<String> kept = column(5, client, "@failures");
        assertEquals(100, kept.size());
        assertEquals("{\"reason\":\"119\",\"isFault\":true}", kept.get(0));
    }

    @Test
    void eventsBeginWithTheNewestAndConsumersShowTheirLag() {
        Client client = group("default");
        IntStream.range(0, 3).forEach(i -> client.as(Jobs.class).put("job", job("mail", i)));
        List<String> positions = column(0, client, "@events", "count", 2);
        client.send("raft", "feed", "commit", "fast", positions.get(0))
                .toCompletableFuture()
                .join()
                .orThrow();
        client.send("raft", "feed", "commit", "slow", positions.get(1))
                .toCompletableFuture()
                .join()
                .orThrow();

        List<String> events = column(2, client, "@events", "count", 2);
        assertEquals(3, events.size());
        assertEquals("{\"queue\":\"mail\",\"priority\":2,\"cents\":0,\"text\":null}", events.get(0));
        assertEquals(
                List.of("0", Integer.toString(events.get(0).length() + 64)),
                column(3, client, "@consumers", "count", 1));
    }

    @Test
    void serviceWithoutTablesShowsItsSavedFields() {
        Client client = group("bank");
        client.as(Bank.class).open(100_000);

        assertEquals(List.of("@fields 2", "@timers 0", "@failures 0"), sizes(client));
        List<String> values = column(2, client, "@fields", "count", 1);
        assertTrue(
                values.get(0).startsWith("{\"account-0\":0,") && values.get(0).endsWith("…"), values.get(0));
        assertEquals("\"anna\"", values.get(1));
        assertTrue(open(client, "@fields", "balances").endsWith(",\"account-99999\":99999}"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "~* +@read +@write",
                "%R~* +@read +@connection -@dangerous +info +raftleader +raftpeers",
                "~* &* +@all -@admin -@dangerous +info",
                "~* &* +@all -@dangerous",
                "~* +@raft -@admin",
                "group=default ~* &* +@all"
            })
    void rightsOfCallersAndObserversDoNotIncludeIt(String rules) {
        assertTrue(dryRun(rules).contains("no permissions to run the 'huck.state' command"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"~* &* +@all", "+@admin", "+huck.state"})
    void administratorHasTheRightAndCanGrantIt(String rules) {
        assertEquals("OK", dryRun(rules));
    }

    @Test
    void wrapperWithoutTheCommandInItsTableGivesNobodyTheRight() throws Exception {
        cluster.createGroup("hidden", "hidden");
        cluster.createGroup("plain", "bank");
        cluster.send("acl", "setuser", "ben", "on", ">secret", "~*", "+@all", "-@admin")
                .orThrow();
        cluster.send("acl", "setuser", "eva", "on", ">secret", "+huck.state", "+raft|group|use")
                .orThrow();
        Node node = cluster.node(0);

        for (String user : List.of("ben.hidden", "ben.plain")) {
            String reply = ServiceFeaturesClusterTest.send(node, user, "huck.state");
            assertTrue(reply.startsWith("-NOPERM") && reply.contains("'huck.state'"), reply);
        }
        assertEquals("*3", ServiceFeaturesClusterTest.send(node, "eva.plain", "huck.state"));
    }

    private String dryRun(String rules) {
        cluster.send("acl", (Object[]) ("setuser anna reset on >secret " + rules).split(" "))
                .orThrow();
        return cluster.send("acl", "dryrun", "anna", "huck.state", "jobs").asString();
    }
}

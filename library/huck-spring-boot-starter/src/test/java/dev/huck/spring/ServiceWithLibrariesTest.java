package dev.huck.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.ImmutableList;
import com.google.common.hash.Hashing;
import dev.huck.json.Machines;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.core.instrument.Timer;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** Tests that no check of programming mistakes objects to a service that logs, counts, and uses Guava and Jackson in its writes. */
@Tag("ci")
@HuckTest
@SpringBootTest(classes = {TestApplication.class, ServiceWithLibrariesTest.Desk.class})
class ServiceWithLibrariesTest {
    public record Ticket(long id, String title, List<String> tags, String digest) {}

    public interface Tickets {
        @Write
        long open(String json);

        @Read
        Optional<Ticket> find(long id);
    }

    @HuckService
    static class Desk implements Tickets {
        private static final Logger LOG = LoggerFactory.getLogger(Desk.class);
        private static final ObjectMapper JSON = new ObjectMapper();
        private static final Timer PARSING = Metrics.timer("tickets.parsing");

        private final transient io.micrometer.core.instrument.Counter opened = Metrics.counter("tickets.opened");
        private final transient Map<String, io.micrometer.core.instrument.Counter> byTag = new HashMap<>();
        private final transient LoadingCache<String, String> digests = CacheBuilder.newBuilder()
                .maximumSize(100)
                .build(CacheLoader.from(title -> Hashing.sha256()
                        .hashString(title, StandardCharsets.UTF_8)
                        .toString()));

        private final Map<Long, Ticket> tickets = new TreeMap<>();
        private long lastId;

        @Override
        public long open(String json) {
            Stopwatch watch = Stopwatch.createStarted();
            Timer.Sample sample = Timer.start();
            long id = ++lastId;
            JsonNode request = parse(json);
            sample.stop(PARSING);
            String title = request.path("title").asText();
            Preconditions.checkArgument(!title.isEmpty(), "a ticket needs a title");
            List<String> tags = ImmutableList.copyOf(Splitter.on(',')
                    .omitEmptyStrings()
                    .split(request.path("tags").asText()));
            tickets.put(id, new Ticket(id, title, tags, digests.getUnchecked(title)));
            opened.increment();
            for (String tag : tags) {
                byTag.computeIfAbsent(tag, name -> Metrics.counter("tickets.tagged", "tag", name))
                        .increment();
            }
            LOG.debug("Opened the ticket {} in {}", id, watch);
            return id;
        }

        private static JsonNode parse(String json) {
            try {
                return JSON.readTree(json);
            } catch (JsonProcessingException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Optional<Ticket> find(long id) {
            Metrics.counter("tickets.found").increment();
            return Optional.ofNullable(tickets.get(id));
        }
    }

    private static String request(int number) {
        return "{\"title\": \"ticket " + number + "\", \"tags\": \"bug,area" + number % 3 + "\"}";
    }

    @Test
    void serviceStartsAndKeepsItsDataAcrossRestarts(@Autowired Tickets tickets, @Autowired TestCluster cluster) {
        assertEquals(1, tickets.open(request(1)));
        assertThrows(RuntimeException.class, () -> tickets.open("{\"title\":"));
        assertEquals(2, tickets.open(request(2)));
        Ticket before = tickets.find(2).orElseThrow();
        assertEquals(List.of("bug", "area2"), before.tags());
        for (int number = 0; number < 3; number++) {
            cluster.restart(number);
            assertEquals(before, tickets.find(2).orElseThrow());
        }
        assertEquals(3, tickets.open(request(3)));
        Result comparison = cluster.send("raft", "compare");
        assertFalse(comparison.isError(), comparison.toString());
    }

    @Test
    void stormFindsNoMistake() {
        Storm.of(() -> Machines.of(Tickets.class, new Desk()))
                .calls(Tickets.class, (tickets, random) -> tickets.find(tickets.open(request(random.nextInt(20)))))
                .seeds(2)
                .run();
    }
}

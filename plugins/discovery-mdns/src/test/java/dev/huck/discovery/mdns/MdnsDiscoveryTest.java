package dev.huck.discovery.mdns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.huck.raft.api.spi.Discovery;
import dev.huck.raft.api.spi.DiscoveryProvider;
import dev.huck.raft.api.spi.Providers;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests multicast DNS discovery, using only the loopback interface. */
@Tag("ci")
class MdnsDiscoveryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final DiscoveryProvider provider =
            Providers.choose(DiscoveryProvider.class, DiscoveryProvider::name, "mdns");

    private static void awaitFound(Set<String> expected, Discovery by) {
        assertTimeoutPreemptively(TIMEOUT, () -> {
            while (!new TreeSet<>(by.found()).equals(expected)) {
                Thread.sleep(50);
            }
        });
    }

    @Test
    void nodesDiscoverOnlyNodesWithTheSameDiscoveryName() {
        String name = "test-" + ProcessHandle.current().pid();
        try (Discovery one = provider.open(name, "a1", "127.0.0.1:7001");
                Discovery other = provider.open(name + "-other", "a2", "127.0.0.1:7002")) {
            awaitFound(Set.of("127.0.0.1:7001"), one);
            awaitFound(Set.of("127.0.0.1:7002"), other);
            Discovery late = provider.open(name, "a3", "127.0.0.1:7003");
            awaitFound(Set.of("127.0.0.1:7001", "127.0.0.1:7003"), one);
            awaitFound(Set.of("127.0.0.1:7001", "127.0.0.1:7003"), late);
            late.close();
            awaitFound(Set.of("127.0.0.1:7001"), one);
            assertEquals(Set.of("127.0.0.1:7002"), other.found());
        }
    }
}

package dev.huck.raft.core.replica.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.runtime.cluster.Configuration.Settings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalClusterSettingsTest {
    @Test
    void noOptionIsReportedIfOptionsMatchTheClusterSettings() {
        Options options = Options.builder().durability(Durability.MEDIUM).build();
        assertEquals(List.of(), LocalClusterSettings.overriddenOptions(options, Settings.of(options)));
    }

    @Test
    void everyOverriddenOptionIsReportedWithTheClustersValue() {
        Options own = Options.builder()
                .durability(Durability.LOW)
                .heartbeat(Duration.ofMillis(50))
                .electionTimeoutMin(Duration.ofMillis(300))
                .electionTimeoutMax(Duration.ofMillis(700))
                .build();
        assertEquals(
                List.of(
                        "durability HIGH, not LOW",
                        "heartbeat 100 ms, not 50 ms",
                        "shortest election timeout 600 ms, not 300 ms",
                        "longest election timeout 1200 ms, not 700 ms"),
                LocalClusterSettings.overriddenOptions(
                        own, Settings.of(Options.builder().build())));
    }

    @Test
    void overriddenSessionLimitsAreReported() {
        Options own = Options.builder().maxSessions(7).build();
        assertEquals(
                1,
                LocalClusterSettings.overriddenOptions(
                                own, Settings.of(Options.builder().build()))
                        .size());
    }
}

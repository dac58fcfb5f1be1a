package dev.huck.runtime.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GcPauseMonitorTest {
    private final List<String> warnings = new ArrayList<>();
    private String name = "MarkSweepCompact";
    private long count;
    private long millis;
    private final GarbageCollectorMXBean collector = (GarbageCollectorMXBean) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {GarbageCollectorMXBean.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "getName" -> name;
                case "getCollectionCount" -> count;
                case "getCollectionTime" -> millis;
                default -> throw new UnsupportedOperationException(method.getName());
            });
    private final GcPauseMonitor monitor =
            new GcPauseMonitor(() -> List.of(collector), Duration.ofMillis(600), warnings::add);

    private void checkAfter(int collections, long millisEach) {
        count += collections;
        millis += collections * millisEach;
        monitor.check();
    }

    @ParameterizedTest
    @CsvSource({
        "MarkSweepCompact, -XX:+UseG1GC",
        "G1 Old Generation, with a larger -Xmx",
        "G1 Concurrent GC, -XX:MaxGCPauseMillis=60",
        "ZGC Pauses, -Xmx"
    })
    void longPausesCauseOneWarningThatSaysWhatToSet(String collectorName, String advice) {
        name = collectorName;
        checkAfter(0, 0);
        checkAfter(1, 300);
        checkAfter(1, 900);
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("for 300 ms") && warnings.get(0).contains(advice), warnings.get(0));
    }

    @Test
    void shortPausesAndPausesBeforeTheStartCauseNoWarning() {
        checkAfter(1, 5000);
        checkAfter(20, 299);
        checkAfter(0, 0);
        assertEquals(List.of(), warnings);
    }

    @Test
    void concurrentCyclesAreNoPauses() {
        name = "ZGC Major Cycles";
        checkAfter(0, 0);
        checkAfter(1, 5000);
        assertEquals(List.of(), warnings);
    }
}

package dev.huck.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResourceMonitorTest {
    @Test
    void monitorCountsOnlyGcPausesAfterMeasurementBegins(@TempDir Path folder) throws IOException {
        Path log = Files.writeString(
                folder.resolve("gc.log"),
                "[1.0s][info][gc] GC(0) Pause Young (Allocation Failure) 8M->2M(16M) 99.000ms\n");
        ResourceMonitor watch = new ResourceMonitor(List.of(), List.of(log));
        watch.begin();
        Files.writeString(log, """
                [2.0s][info][gc] GC(1) Pause Young (Allocation Failure) 8M->2M(16M) 1.500ms
                [2.1s][info][gc] GC(2) Concurrent Mark Cycle 50.000ms
                [2.5s][info][gc] GC(3) Pause Full (System.gc()) 3M->2M(16M) 4.000ms
                """, StandardOpenOption.APPEND);
        assertEquals(List.of(new GcPauses(2, 5.5, 4)), watch.end(1).pauses());
    }

    @Test
    void memoryUsageIsParsedFromProcStatusLines() throws IOException {
        String status = "VmPeak:\t  999 kB\nVmRSS:\t    2048 kB\nRssAnon:\t    1024 kB\n";
        assertEquals(2, ProcessResourceMeter.megabytes(status, "VmRSS"));
        assertEquals(1, ProcessResourceMeter.megabytes(status, "RssAnon"));
    }
}

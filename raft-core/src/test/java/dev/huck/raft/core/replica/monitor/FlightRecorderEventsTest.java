package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.disk.SlowSyncJfrEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlightRecorderEventsTest {
    @Test
    void recordingContainsTheNodeEventsThatOccurredWhileItRan(@TempDir Path folder) throws Exception {
        FlightRecorderEvents.record(new NodeEvent.SnapshotTaken(1));
        try (Recording recording = new Recording()) {
            recording.start();
            FlightRecorderEvents.record(new NodeEvent.RoleChanged(Role.LEADER, 4, Optional.of("a:1")));
            FlightRecorderEvents.record(new NodeEvent.SnapshotTaken(7));
            FlightRecorderEvents.record(new NodeEvent.SnapshotInstalled(9));
            FlightRecorderEvents.record(new NodeEvent.PeerSilent("b:1"));
            SlowSyncJfrEvent.record(99_000_000);
            SlowSyncJfrEvent.record(250_000_000);
            recording.stop();
            recording.dump(folder.resolve("node.jfr"));
        }
        List<RecordedEvent> events = RecordingFile.readAllEvents(folder.resolve("node.jfr")).stream()
                .filter(event -> event.getEventType().getName().startsWith("huck."))
                .toList();
        assertEquals(
                List.of("RoleChange", "SnapshotTaken", "StateRestored", "Incident", "SlowSync"),
                events.stream()
                        .map(event -> event.getEventType().getName().substring(5))
                        .toList());
        assertEquals("a:1", events.get(0).getString("leader"));
        assertEquals(7, events.get(1).getLong("index"));
        assertEquals("PeerSilent[peer=b:1]", events.get(3).getString("what"));
        assertEquals(250, events.get(4).getDuration("nanos").toMillis());
    }
}

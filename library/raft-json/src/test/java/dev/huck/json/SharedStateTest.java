package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no object is the state of two machines. */
@Timeout(60)
class SharedStateTest {
    @TempDir
    Path folder;

    private Node open(String name, Supplier<Machine> machines) {
        return Node.open(folder.resolve(name), "127.0.0.1:0", machines);
    }

    private void assertRefused(String name, Supplier<Machine> machines) {
        String message = String.valueOf(assertThrows(
                        HuckException.StartFailed.class,
                        () -> open(name, machines).close())
                .getMessage());
        assertTrue(message.contains("already the state of another machine") && message.contains("Spring"), message);
    }

    @Test
    void nodeDoesNotOpenWithOneObjectForAllMachines() {
        Alarms bean = new Alarms.InHeap();
        assertRefused("typed", () -> Machines.of(Alarms.class, bean));
        Alarms state = new Alarms.InHeap();
        assertRefused("json", () -> Machines.json(state, commands -> {}));
    }

    @Test
    void storeServesOneNodeAtATime() {
        Alarms bean = new Alarms.OnDisk();
        Supplier<Machine> machines = () -> Machines.of(Alarms.class, bean);
        for (int start = 1; start <= 2; start++) {
            try (Node node = open("first", machines);
                    Client client = node.client()) {
                assertRefused("second", machines);
                Alarms alarms = client.as(Alarms.class);
                alarms.ring("a");
                assertEquals(start, alarms.rings("a"));
            }
        }
    }
}

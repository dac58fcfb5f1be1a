package dev.huck.runtime.program;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.TimerOutcomes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class MachineWrappersTest {
    @Test
    void snapshotOfAWrappedStoreIsMarkedAsOneThatMayHaveTimers() {
        Machine service = (Machine) Proxy.newProxyInstance(
                Machine.class.getClassLoader(),
                new Class<?>[] {Machine.class, DiskState.class, TimerOutcomes.class},
                InvocationHandler::invokeDefault);
        Snapshot unmarked = out -> {};
        assertFalse(MachineWrappers.mayHaveTimers(service, unmarked));
        assertTrue(MachineWrappers.mayHaveTimers(new ForwardingMachine(service) {}, unmarked));
    }
}

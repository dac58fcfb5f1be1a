package dev.huck.runtime.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.WriteContext;
import java.lang.reflect.Proxy;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class FailedWritesTest {
    private static final CommandTable CARRIER = CommandTable.builder()
            .write("as", Arity.atLeast(2), (context, command, reply) -> {}, spec -> spec.flags("carries_command"))
            .build();

    private final FailedWrites failures = new FailedWrites();

    private void applyEntry(long index, int failingWrites) {
        WriteContext context = (WriteContext) Proxy.newProxyInstance(
                WriteContext.class.getClassLoader(),
                new Class<?>[] {WriteContext.class},
                (proxy, method, arguments) -> method.getName().equals("wallTime") ? Instant.EPOCH : index);
        failures.beginEntry();
        for (int i = 0; i < failingWrites; i++) {
            Command call = Command.of("as", "anna", "as", "ben", "pay", i);
            failures.add(call, CARRIER, new IllegalStateException(), context);
        }
    }

    @Test
    void rebuildCountsNoFailureAgain() {
        for (int run = 0; run < 3; run++) {
            applyEntry(5, 1);
            applyEntry(7, 2);
        }
        assertEquals("3 failed writes, of which the last was 'pay' at index 7", failures.describe(Instant.EPOCH));
        assertEquals(3, failures.newest().size());
    }
}

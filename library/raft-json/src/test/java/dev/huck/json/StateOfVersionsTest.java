package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that {@code HUCK.STATE} shows one version of the state, and changes nothing. */
class StateOfVersionsTest {
    /** Any other question for the time could make the node log the time. */
    private static final ReadContext CONTEXT = proxy(ReadContext.class, (self, method, arguments) -> {
        assertEquals("leadNanos", method.getName());
        return 0L;
    });

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static ReadHandler route(ServiceDriver node, Command command) {
        List<ReadHandler> handlers = new ArrayList<>();
        Applier applier = proxy(
                Applier.class,
                (self, method, arguments) ->
                        method.getName().equals("caller") ? Caller.NONE : handlers.add((ReadHandler) arguments[0]));
        node.machine.command(applier, command);
        return handlers.get(0);
    }

    private static String run(ReadHandler handler, Command command) throws IOException {
        StringBuilder text = new StringBuilder();
        handler.run(CONTEXT, command, proxy(Reply.class, (self, method, arguments) -> text.append(arguments[0])));
        return text.toString();
    }

    private static String look(ServiceDriver node, Object... arguments) throws IOException {
        Command command = Command.of("huck.state", arguments);
        return run(route(node, command), command);
    }

    private static byte[] snapshot(ServiceDriver node) throws IOException {
        Snapshot snapshot = node.machine.snapshot();
        try {
            return ServiceDriver.bytesOf(snapshot);
        } finally {
            snapshot.discard();
        }
    }

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void lookingChangesNeitherTheSnapshotNorTheChecksum(StoreKind stores) throws IOException {
        ServiceDriver node = stores.driver(StateCommandTest.Jobs.class, new StateCommandTest.Queue());
        node.apply("put", "a", "{\"queue\":\"mail\",\"priority\":1,\"cents\":2}");
        node.apply("later", Duration.ofDays(1).toString(), "a");
        byte[] snapshot = snapshot(node);
        Map<String, Long> checksum = node.checksum();

        look(node);
        for (String part : List.of("jobs", "ranked", "@fields", "@timers")) {
            String id = look(node, part).replaceFirst(".*rows=\\[\\[([^,]+),.*", "$1");
            assertTrue(look(node, part, "open", id).startsWith("{json="));
        }
        assertArrayEquals(snapshot, snapshot(node));
        assertEquals(checksum, node.checksum());
    }

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void rowsAreReadFromACaptureWhileWritesGoOn(StoreKind stores) throws IOException {
        ServiceDriver node = stores.driver(StateCommandTest.Jobs.class, new StateCommandTest.Queue());
        node.apply("put", "before", "{\"queue\":\"mail\",\"priority\":1,\"cents\":2}");
        Command command = Command.of("huck.state", "ranked");
        ReadHandler.Captured captured = ((ReadHandler.Concurrent) route(node, command)).capture();
        node.apply("remove", "before");
        node.apply("put", "after", "{\"queue\":\"mail\",\"priority\":1,\"cents\":2}");

        String page = run(captured, command);
        captured.discard();
        assertTrue(page.contains("\"before\"") && !page.contains("after"), page);
    }

    @Test
    void partsAreThoseOfTheVersionInUse() throws IOException {
        ServiceDriver node = new ServiceDriver(MigrationTest.Users.class, new MigrationTest.FromMap());
        node.apply("put", 7, "anna@example.com");
        assertFalse(look(node).contains("numberedNotes"));
        String fields = look(node, "@fields");
        assertTrue(fields.contains("[\"a\",\"b\"]") && fields.contains("anna@example.com"), fields);

        node.useVersion(2);
        assertTrue(look(node, "byMail").contains("complete=no"));
        while (node.machine.nextTick() <= node.nanos) {
            node.machine.tick(node);
        }
        String index = look(node, "byMail");
        assertTrue(index.contains("complete=yes") && index.contains("\"anna@example.com\", 7"), index);
        assertFalse(look(node, "@fields").contains("notes"));
    }
}

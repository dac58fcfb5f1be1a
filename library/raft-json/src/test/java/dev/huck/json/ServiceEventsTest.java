package dev.huck.json;

import static dev.huck.json.ServiceDriver.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.RewordedException;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.Write;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceEventsTest {
    interface Silent {
        @Write
        void act();
    }

    sealed interface Event {}

    record Sold(@Formerly("qty") int quantity, @Since(3) String note) implements Event {}

    @Since(3)
    record Returned() implements Event {}

    @Emits(Event.class)
    interface Unversioned extends Silent {}

    @Emits(value = Event.class, since = 2)
    interface Versioned extends Silent {}

    @Since(4)
    @Emits(long.class)
    interface Retyped extends Silent {}

    @KnowsCaller
    interface UnversionedCaller extends Silent {}

    @KnowsCaller(since = 2)
    interface VersionedCaller extends Silent {}

    static final class Shop implements Unversioned, Versioned, Retyped, UnversionedCaller, VersionedCaller {
        int calls;
        transient List<Object> events = List.of();

        @Override
        public void act() {
            calls++;
            events.forEach(CallContext::emit);
        }
    }

    private static <T> ServiceDriver node(Class<T> service, Object... events) {
        Shop shop = new Shop();
        shop.events = List.of(events);
        return new ServiceDriver(service, service.cast(shop));
    }

    @Test
    void eventsAreThoseOfTheVersionInUse() {
        ServiceDriver node = node(Versioned.class, new Sold(1, "x"), new Returned());
        assertEquals(new VersionRange(1, 3), node.machine.versions());
        for (int version = 1; version <= 3; version++) {
            node.useVersion(version);
            node.apply("act");
        }
        assertEquals(
                List.of("{'@type':'Sold','qty':1}", "{'@type':'Sold','qty':1,'note':'x'}", "{'@type':'Returned'}"),
                node.events.stream().map(json -> json.replace("\"", "'")).toList());
    }

    @Test
    void eventMustHaveTheDeclaredType() {
        ServiceDriver node = node(Retyped.class, 7L, "text");
        assertFails(IllegalArgumentException.class, "not java.lang.String", () -> node.apply("act"));
        assertEquals(List.of("7"), node.events);
        assertFails(
                IllegalStateException.class,
                "@Emits",
                () -> node(Silent.class, 7L).apply("act"));
    }

    @Test
    void eventsAndCallersNeedANewVersionAndThenStay() {
        assertEquals("", node(Versioned.class).conflictsWith(node(Silent.class)));
        assertEquals("", node(VersionedCaller.class).conflictsWith(node(Silent.class)));
        assertConflict(Silent.class, Unversioned.class, "since = 2");
        assertConflict(Silent.class, UnversionedCaller.class, "since = 2");
        assertConflict(Versioned.class, Unversioned.class, "since = 2");
        assertConflict(Versioned.class, Silent.class, "lost its @Emits");
        assertConflict(VersionedCaller.class, Silent.class, "lost its @KnowsCaller");
        assertConflict(Versioned.class, Retyped.class, "must stay readable");
    }

    private static void assertConflict(Class<?> before, Class<?> now, String advice) {
        String conflicts = node(now).conflictsWith(node(before));
        assertTrue(conflicts.contains(advice), conflicts);
    }

    @Test
    void callerBeforeItsVersionIsRefusedAsTheOlderProgramRefusesIt() {
        assertEquals(
                assertThrows(CommandException.class, () -> node(Silent.class).apply("huck.as", "anna", "act"))
                        .getMessage(),
                assertThrows(
                                RewordedException.class,
                                () -> node(VersionedCaller.class).apply("huck.as", "anna", "act"))
                        .comparedMessage());
    }

    @Test
    void schemaWithoutTheseFeaturesHasNoNewParts() {
        String schema = node(Silent.class).machine.schema();
        assertTrue(schema.endsWith("\"fieldVersions\":{\"calls\":1}}"), schema);
    }
}

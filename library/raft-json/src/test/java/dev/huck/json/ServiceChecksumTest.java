package dev.huck.json;

import static dev.huck.json.JsonChecksumTest.checksum;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.Write;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a typed service compares besides its fields: its timers, and its data on disk. */
class ServiceChecksumTest {
    interface Old {
        record Seat(int row, int number) {}

        @Write
        default void hold(int row, int seconds) {
            Set<Seat> seats = Set.of(new Seat(row, 2), new Seat(row + 1, 1));
            CallContext.schedule(Old.class, Duration.ofSeconds(seconds), old -> old.release(seats));
        }

        @Write
        default void release(Set<Seat> seats) {}
    }

    interface New {
        record Place(int number, @Since(2) int floor, int row) {}

        @Write
        default void hold(int row, int seconds) {
            Set<Place> places = Set.of(new Place(2, 0, row), new Place(1, 0, row + 1));
            CallContext.schedule(New.class, Duration.ofSeconds(seconds), later -> later.free(places, Optional.empty()));
        }

        @Write
        @Formerly("release")
        default void free(Set<Place> places, @Since(2) Optional<String> reason) {}
    }

    static final class InHeap implements Old {
        int unused;
    }

    static final class NewInHeap implements New {
        int unused;
    }

    static class OnDisk extends FileStore implements Old {}

    static final class ComparedOnDisk extends OnDisk implements ComparableStore {
        @Override
        public ComparableState comparableState() {
            return ComparableState.blocking(checksum -> {
                StateChecksum.Part part = checksum.part("counters");
                counters.forEach((name, count) -> part.add(name + "=" + count));
            });
        }
    }

    private static <T> T stub(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "version" -> 1;
                    case "nanos" -> 0L;
                    case "now" -> Instant.EPOCH;
                    default -> null;
                }));
    }

    private static <T> StateChecksum afterHold(Class<T> service, T state, int row, int seconds) throws IOException {
        Machine machine = Machines.of(service, state);
        machine.commands().run(stub(WriteContext.class), Command.of("hold", row, seconds), stub(Reply.class));
        return checksum(machine);
    }

    @Test
    void timersWithAnotherTimeOrArgumentDiffer() throws IOException {
        StateChecksum usual = afterHold(Old.class, new InHeap(), 1, 5);
        assertEquals(Optional.of("pending timers"), usual.firstDifference(afterHold(Old.class, new InHeap(), 2, 5)));
        assertEquals(Optional.of("pending timers"), usual.firstDifference(afterHold(Old.class, new InHeap(), 1, 6)));
    }

    @Test
    void aProgramWithRenamedReorderedAndAddedPartsHasEqualTimers() throws IOException {
        assertEquals(
                afterHold(Old.class, new InHeap(), 1, 5).values(),
                afterHold(New.class, new NewInHeap(), 1, 5).values());
    }

    @Test
    void aServiceOnDiskComparesItsTimersAndOptsInForItsData() throws IOException {
        assertEquals(
                Optional.of("pending timers"),
                afterHold(Old.class, new OnDisk(), 1, 5).firstDifference(afterHold(Old.class, new OnDisk(), 2, 5)));
        ComparedOnDisk other = new ComparedOnDisk();
        other.counters.put("visits", 1L);
        assertEquals(
                Optional.of("counters"),
                afterHold(Old.class, new ComparedOnDisk(), 1, 5).firstDifference(afterHold(Old.class, other, 1, 5)));
    }
}

package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.solo.SoloNode;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceInterfaceTest {
    interface Unmarked {
        void save();
    }

    interface Overloaded {
        @Write
        void save(long value);

        @Write
        void save(long value, String note);
    }

    interface Generic {
        @Write
        <T> void save(T value);
    }

    interface Untyped {
        record Box(List<Object> values) {}

        @Read
        Box save();
    }

    interface RecordKeys {
        record Key(int id) {}

        @Write
        void save(Map<Key, String> values);
    }

    interface Vague {
        @Write
        void save() throws Exception;
    }

    interface NodeFailure {
        @Write
        void save() throws FileNotFoundException;
    }

    interface ReservedCode {
        final class Busy extends Exception {
            private static final long serialVersionUID = 1;
        }

        @Write
        void save() throws Busy;
    }

    interface BuiltIn {
        @Read
        long time();
    }

    interface Parser {
        @Write
        void parse(String json) throws IOException;
    }

    interface Clearable {
        @Write
        void clear() throws IOException;
    }

    static final class Clock implements BuiltIn {
        long now;

        @Override
        public long time() {
            return now;
        }
    }

    private static void assertRefused(Class<?> service, String reason) {
        String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> ServiceInterface.of(service))
                .getMessage());
        assertTrue(message.startsWith(service.getSimpleName() + ".save is not supported: "), message);
        assertTrue(message.contains(reason), message);
    }

    @Test
    void unsupportedMethodIsRefusedWithItsName() {
        assertRefused(Unmarked.class, "either @Write or @Read");
        assertRefused(Overloaded.class, "rename one of the methods");
        assertRefused(Generic.class, "type parameters");
        assertRefused(Untyped.class, "java.lang.Object can't be sent");
        assertRefused(RecordKeys.class, "a map's keys");
        assertRefused(Vague.class, "declare specific exceptions");
        assertRefused(NodeFailure.class, "a failure of the node");
        assertRefused(ReservedCode.class, "BUSY is one of Huck's error codes");
        assertThrows(HuckException.StartFailed.class, () -> Machines.of(Unmarked.class, () -> {}));
    }

    private <T> T onDisk(Class<T> service) {
        Class<?>[] interfaces = {service, DiskState.class};
        return service.cast(
                Proxy.newProxyInstance(getClass().getClassLoader(), interfaces, (proxy, method, arguments) -> null));
    }

    @Test
    void onlyTheServiceOfAStateOnDiskMayDeclareAnIoException() {
        String message = assertThrows(HuckException.StartFailed.class, () -> Machines.of(Parser.class, json -> {}))
                .getMessage();
        assertTrue(String.valueOf(message).contains("Parser.parse is not supported: an I/O exception"), message);
        assertInstanceOf(DiskState.class, Machines.of(Parser.class, onDisk(Parser.class)));
    }

    @Test
    void methodOfDiskStateCannotBeACommand() {
        Clearable store = onDisk(Clearable.class);
        String message = assertThrows(HuckException.StartFailed.class, () -> Machines.of(Clearable.class, store))
                .getMessage();
        assertTrue(String.valueOf(message).contains("Clearable.clear is not supported: it is also a method"), message);
    }

    @Test
    void replyIsTheSameWhetherOrNotTheJvmOmitsTheMessageOfAnException() {
        ExceptionCodec codec = new ExceptionCodec(ArithmeticException.class);
        assertEquals(codec.encode(new ArithmeticException(), 1), codec.encode(new ArithmeticException("/ by zero"), 1));
    }

    @Test
    void nodeDoesNotStartIfAMethodIsNamedLikeABuiltInCommand(@TempDir Path folder) {
        String message = assertThrows(
                        HuckException.StartFailed.class,
                        () -> new SoloNode(folder, () -> Machines.of(BuiltIn.class, new Clock())).close())
                .getMessage();
        assertTrue(String.valueOf(message).contains("'time'"), message);
    }

    @Test
    void machineDelegatesToAnImplementationThatKeepsItsStateOnDisk() throws IOException {
        List<String> calls = new ArrayList<>();
        Class<?>[] interfaces = {BuiltIn.class, DiskState.class};
        Object store = Proxy.newProxyInstance(getClass().getClassLoader(), interfaces, (proxy, method, arguments) -> {
            calls.add(method.getName());
            return method.getName().equals("open") ? Optional.empty() : null;
        });
        try (DiskState state = assertInstanceOf(DiskState.class, Machines.of(BuiltIn.class, (BuiltIn) store))) {
            assertEquals(Optional.empty(), state.open(Path.of("unused")));
            state.commit(CommitPoint.of(1, new byte[0]));
            state.rollback();
            state.clear();
            var unused = state.snapshot();
            state.restore(new DataInputStream(new ByteArrayInputStream(new byte[0])));
        }
        assertEquals(List.of("open", "commit", "rollback", "clear", "snapshot", "restore", "close"), calls);
        assertFalse(Machines.of(BuiltIn.class, new Clock()) instanceof DiskState);
    }
}

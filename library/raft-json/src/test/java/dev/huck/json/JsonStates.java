package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Machine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.Consumer;

/** Saves and restores state objects for tests. */
final class JsonStates {
    private JsonStates() {}

    /** Returns the snapshot of a state, after a change such as a command would make. */
    static <S> byte[] save(S state, Consumer<S> change) throws IOException {
        Machine machine = Machines.json(state, commands -> {});
        change.accept(state);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    static <S> S restore(S state, byte[] snapshot) throws IOException {
        Machines.json(state, commands -> {}).restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        return state;
    }

    /** Asserts that an error has the given parts, and none of Jackson's advice. */
    static void assertSays(Exception error, String... parts) {
        String message = String.valueOf(error.getMessage());
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
        assertFalse(message.matches("(?s).*(jackson|Feature|Cannot |setAccess).*"), message);
    }
}

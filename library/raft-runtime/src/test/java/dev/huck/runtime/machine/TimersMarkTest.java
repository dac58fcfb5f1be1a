package dev.huck.runtime.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.session.SessionTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TimersMarkTest {
    /** The released builds pass the first section that they do not know to the reader of the sessions. */
    @Test
    void markOfASnapshotWithTimersIsSkippedByThisBuildAndRefusedByOlderOnes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ReplicatedClientState().capture().writeTo(new DataOutputStream(bytes), true);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        ReplicatedClientState.read(in);
        assertEquals(-1, in.read());
        in.reset();
        IOException refused = assertThrows(IOException.class, () -> SessionTable.read(in.readByte(), in));
        assertTrue(String.valueOf(refused.getMessage()).contains("newer version"));
    }
}

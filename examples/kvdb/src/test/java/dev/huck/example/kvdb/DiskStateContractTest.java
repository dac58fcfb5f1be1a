package dev.huck.example.kvdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.StringJoiner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the state machine as a node does, with a clock that the test sets. */
class DiskStateContractTest {
    private static final long SECOND = 1_000_000_000L;
    private static final CommitPoint POINT = CommitPoint.of(7, new byte[] {1, 2});

    @TempDir
    Path folder;

    private KeyValueDatabase database = new KeyValueDatabase();
    private long now = SECOND;

    @BeforeEach
    void open() throws IOException {
        assertEquals(Optional.empty(), database.open(folder));
    }

    @AfterEach
    void close() throws IOException {
        database.close();
    }

    private WriteContext context() {
        return (WriteContext) Proxy.newProxyInstance(
                WriteContext.class.getClassLoader(),
                new Class<?>[] {WriteContext.class},
                (proxy, method, values) -> switch (method.getName()) {
                    case "nanos", "clock" -> now;
                    case "isPast" -> (long) values[0] <= now;
                    case "isTimeConfirmed" -> true;
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    /** Returns the arguments of all calls to the reply. */
    private String run(String name, Object... arguments) throws IOException {
        StringJoiner written = new StringJoiner(" ");
        Reply reply = (Reply) Proxy.newProxyInstance(
                Reply.class.getClassLoader(), new Class<?>[] {Reply.class}, (proxy, method, values) -> {
                    if (method.getName().equals("value")) {
                        return InvocationHandler.invokeDefault(proxy, method, values);
                    }
                    Object first = values == null ? method.getName() : values[0];
                    written.add(first instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : "" + first);
                    return null;
                });
        database.commands().run(context(), Command.of(name, arguments), reply);
        return written.toString();
    }

    private static DataInputStream written(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        snapshot.discard();
        return new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
    }

    private void commitOneKeyAndChangeIt() throws IOException {
        run("set", "a", "committed", "ex", 9);
        database.commit(POINT);
        run("del", "a");
        run("set", "b", "uncommitted", "ex", 1);
        run("set", "c", "uncommitted");
        assertEquals("2 b c", run("keys", "*"));
    }

    private void assertOnlyCommittedKey() throws IOException {
        assertEquals("1 a", run("keys", "*"));
        assertEquals("committed", run("get", "a"));
        assertEquals("1", run("dbsize"));
        assertEquals(10 * SECOND, database.nextTick());
    }

    @Test
    void closeDiscardsChangesSinceTheCommit() throws IOException {
        commitOneKeyAndChangeIt();
        database.close();
        database = new KeyValueDatabase();
        assertEquals(Optional.of(POINT), database.open(folder));
        assertOnlyCommittedKey();
    }

    @Test
    void rollbackDiscardsChangesSinceTheCommit() throws IOException {
        commitOneKeyAndChangeIt();
        database.rollback();
        assertOnlyCommittedKey();
    }

    @Test
    void snapshotIsUnaffectedByLaterCommitsAndByClear() throws IOException {
        run("set", "a", "committed", "ex", 9);
        database.commit(POINT);
        Snapshot snapshot = database.snapshot();
        run("set", "b", "later", "ex", 1);
        database.commit(POINT);
        run("set", "c", "uncommitted");
        database.clear();
        assertEquals("0", run("keys", "*"));
        assertEquals(Long.MAX_VALUE, database.nextTick());
        database.restore(written(snapshot));
        assertOnlyCommittedKey();
    }

    @Test
    void snapshotOfAnotherProgramIsRefused() throws IOException {
        DataInputStream other = written(out -> out.writeLong(42));
        assertEquals(
                "the snapshot was not written by kvdb",
                assertThrows(IOException.class, () -> database.restore(other)).getMessage());
    }

    @Test
    void expiredKeyIsHiddenBeforeATickRemovesIt() throws IOException {
        run("set", "a", 1, "ex", "0.5");
        run("set", "kept", 1, "ex", "0.25");
        run("set", "kept", 2);
        assertEquals(now + SECOND / 2, database.nextTick());
        now += SECOND;
        assertEquals("nil", run("get", "a"));
        assertEquals("1 kept", run("keys", "*"));
        assertEquals("0", run("del", "a"));
        assertEquals(Long.MAX_VALUE, database.nextTick());
    }

    @Test
    void oneTickRemovesOnlySomeOfManyExpiredKeys() throws IOException {
        for (int i = 0; i < 3_000; i++) {
            run("set", "key" + i, i, "ex", 1);
        }
        run("set", "later", 1, "ex", 5);
        now += SECOND;
        database.tick(context());
        assertTrue(Long.parseLong(run("dbsize")) > 1_000);
        while (database.nextTick() <= now) {
            database.tick(context());
        }
        assertEquals("1", run("dbsize"));
        assertEquals(6 * SECOND, database.nextTick());
    }
}

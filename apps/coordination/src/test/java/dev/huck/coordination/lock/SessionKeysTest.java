package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.coordination.Coordinator;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.coordination.tree.TreeFeature;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.WriteContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests keys that belong to sessions, and {@code KEY REFRESH}, on a coordinator whose time the test controls. */
class SessionKeysTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String A = "00000000-0000-0000-0000-00000000000a";
    private static final String B = "00000000-0000-0000-0000-00000000000b";

    private Coordinator coordinator = new Coordinator();
    private long nanos = 1_700_000_000L * SECOND;
    private int notifications;

    private final WriteContext context = new StandaloneWriteContext() {
        @Override
        public void publish(byte[] channel, byte[] message) {
            notifications++;
        }

        @Override
        public RandomGenerator random() {
            return new Random(1);
        }

        @Override
        public long index() {
            return 1;
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public int ordinal() {
            return 0;
        }
    };

    @BeforeEach
    void openSessions() throws IOException {
        ask("session open ttl 10 id " + A);
        ask("session open ttl 3600 id " + B);
    }

    private static Command command(String line) {
        String[] words = line.split(" ", 2);
        return Command.of(words[0], words.length == 1 ? new Object[0] : words[1].split(" "));
    }

    private String ask(String line) throws IOException {
        CapturedReply reply = new CapturedReply();
        try {
            coordinator.commands().run(context, command(line), reply);
        } catch (CommandException e) {
            return String.valueOf(e.getMessage());
        }
        return Objects.requireNonNull(reply.text());
    }

    private void assertReply(String part, String line) throws IOException {
        String reply = ask(line);
        assertTrue(reply.contains(part), reply);
    }

    private boolean exists(String path) throws IOException {
        return !ask("key get " + path).equals("null");
    }

    /** Advances the time, and runs the ticks that a leader would write to the log. */
    private void advanceMillis(long millis) throws IOException {
        long end = nanos + millis * 1_000_000;
        while (coordinator.nextTick() <= end) {
            nanos = Math.max(nanos, coordinator.nextTick());
            coordinator.tick(context);
        }
        nanos = end;
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        coordinator.snapshot().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    private void restart() throws IOException {
        byte[] before = snapshot();
        coordinator = new Coordinator();
        coordinator.restore(new DataInputStream(new ByteArrayInputStream(before)));
        assertArrayEquals(before, snapshot());
    }

    @Test
    void keyIsDeletedWithAnEventWhenItsSessionExpires() throws IOException {
        ask("blob put /s/1 here session " + A);
        advanceMillis(8_000);
        ask("session renew " + A);
        advanceMillis(9_999);
        assertReply("session " + A, "key get /s/1");

        advanceMillis(1);
        assertFalse(exists("/s"));
        assertReply("id 2 event delete key /s/1", "changes 1");
        assertEquals(2, notifications);
    }

    @Test
    void keyOfASessionSurvivesAnOutageThatDeletesAKeyWithATimeToLive() throws IOException {
        ask("blob put /session 1 session " + A);
        ask("blob put /ttl 1 ttl 10");
        nanos += 3_600 * SECOND;
        advanceMillis(8_900);
        assertTrue(exists("/session"));
        assertFalse(exists("/ttl"));
    }

    @Test
    void keysAreGoneWhenTheLockOfTheirSessionPassesOn() throws IOException {
        ask("lock acquire /l SESSION " + A);
        ask("lock acquire /l QUEUE SESSION " + B);
        ask("blob put /k 1 session " + A);
        advanceMillis(9_900);
        nanos += SECOND;
        // No tick has run, so this failing command is the one that expires the session.
        assertReply("ENDED", "session renew " + A);
        assertReply("token 2 session " + B, "lock get /l");
        assertFalse(exists("/k"));
    }

    @Test
    void closingASessionDeletesOnlyTheKeysThatItStillOwns() throws IOException {
        for (String path : new String[] {"/taken", "/detached", "/deleted/below", "/parent", "/parent/own"}) {
            ask("key put " + path + " 1 session " + A);
        }
        ask("key put /taken 2 session " + B);
        ask("key put /detached 2");
        ask("delete /deleted");
        ask("key put /deleted/below 2");
        ask("key put /parent/other 2");
        ask("create set /set session " + A);
        ask("set insert /set member");
        assertReply("keys [3] /parent /parent/own /set", "session get " + A);

        ask("session close " + A);
        for (String path : new String[] {"/taken", "/detached", "/deleted/below", "/parent/other"}) {
            assertReply("value 2", "key get " + path);
        }
        assertReply("kind directory", "key get /parent");
        assertFalse(exists("/parent/own") || exists("/set"));
    }

    @Test
    void casMovesAKeyOfASessionCompletelyOrNotAtAll() throws IOException {
        ask("blob put /old 1 session " + A);
        ask("session close " + B);
        byte[] before = snapshot();
        assertReply("ENDED", "cas then delete /old blob put /new 1 session " + A + " create set /b session " + B);
        assertArrayEquals(before, snapshot());
        assertReply("keys [1] /old", "session get " + A);

        ask("cas /new missing then blob put /new 1 session " + A + " delete /old");
        assertReply("keys [1] /new", "session get " + A);
    }

    @Test
    void reopenedSessionDoesNotInheritTheKeysOfItsId() throws IOException {
        ask("blob put /k 1 session " + A);
        advanceMillis(9_900);
        nanos += SECOND;
        ask("session open id " + A);
        assertFalse(exists("/k"));
    }

    @Test
    void snapshotKeepsTheOwnersOfKeysAndEvents() throws IOException {
        ask("blob put /k 1 session " + A);
        ask("create queue /q session " + B);
        restart();
        ask("session close " + A);
        restart();
        assertFalse(exists("/k"));
        assertReply("session " + A, "changes 2");
        assertReply("keys [1] /q", "session get " + B);
    }

    @Test
    void treeWithoutSessionsKeepsTheReleasedSnapshotFormat() throws IOException {
        ask("blob put /k 1 ttl 5");
        assertEquals(1, treeFormat());
        ask("blob put /k 1 session " + A);
        assertEquals(2, treeFormat());
    }

    private int treeFormat() throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(snapshot()));
        in.readLong();
        assertEquals("tree", in.readUTF());
        return in.readInt();
    }

    @Test
    void restoredClusterHasNoKeysOfSessions() throws IOException {
        ask("blob put /k 1 session " + B);
        ask("blob put /plain 1");
        ask("afterbackup");
        assertFalse(exists("/k"));
        assertTrue(exists("/plain"));
    }

    @Test
    @Tag("ci")
    void oneStepDeletesNoMoreKeysThanOneSessionMayHave() throws IOException {
        String twin = ask("session open ttl 10");
        for (int i = 0; i < SessionKeys.MAX_KEYS; i++) {
            ask("blob put /a/" + i + " 1 session " + A);
            ask("blob put /twin/" + i + " 1 session " + twin);
        }
        assertReply("TOOLARGE a session may have up to 10000 keys", "blob put /more 1 session " + A);
        assertReply("OK", "blob put /a/0 2 session " + A);

        advanceMillis(9_900);
        nanos += SECOND;
        coordinator.tick(context);
        assertTrue(exists("/a") ^ exists("/twin"));
        advanceMillis(0);
        assertFalse(exists("/a") || exists("/twin"));
    }

    @Test
    void refreshMovesTheExpiryWithoutAnEventOrANewVersion() throws IOException {
        ask("blob put /d/k 1 ttl 5");
        String key = ask("key get /d/k");
        String root = ask("key get /");
        advanceMillis(4_000);
        assertEquals(key, ask("key refresh /d/k ttl 5 if index 1"));
        assertEquals(root, ask("key get /"));
        assertEquals(1, notifications);

        advanceMillis(4_999);
        assertTrue(exists("/d/k"));
        restart();
        advanceMillis(1);
        assertReply("event delete", "changes 1");
        assertReply("NOTFOUND", "key refresh /d/k ttl 5");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "blob put /k 2 ttl 5 session " + A + " | ERR give TTL or SESSION, not both",
                "blob put /k 2 session 7 | ERR a session's id is what SESSION OPEN has returned",
                "blob put /k 2 session 00000000-0000-0000-0000-000000000000 | ENDED",
                "blob put /k 2 session 00000000-0000-0000-0000-00000000000c | ERR this session belongs to a single",
                "blob put /k 2 session " + B + " if missing | CONFLICT",
                "key refresh /k ttl 5 | WRONGTYPE /k has no time to live: renew its session",
                "key refresh /plain ttl 5 | WRONGTYPE /plain has no time to live: store it with one",
                "key refresh /ttl | ERR give the new time to live",
                "key refresh /ttl ttl 0 | ERR TTL must be a whole number",
                "key refresh /ttl ttl 9 if value 2 | CONFLICT",
                "key refresh /ttl ttl 9 if missing | ERR IF takes EXISTS",
                "cas then key refresh /ttl ttl 9 delete /missing | NOTFOUND"
            })
    void refusedCommandChangesNothing(String line, String error) throws IOException {
        ask("blob put /k 1 session " + A);
        ask("blob put /plain 1");
        ask("blob put /ttl 1 ttl 5");
        ask("lock acquire /l OWN 00000000-0000-0000-0000-00000000000c");
        byte[] before = snapshot();
        assertReply(error, line);
        assertArrayEquals(before, snapshot());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "blob put /k 1 session " + A,
                "KEY PUT /k 1 IF MISSING SESSION " + A,
                "create set /k session " + A,
                "KEY REFRESH /k TTL 5",
                "cas then delete /x blob put /k 1 session " + A,
                "cas then key refresh /k ttl 5"
            })
    void newWriteIsNotProposedUntilTheClusterIsKnownToSupportIt(String line) {
        TreeFeature tree = new TreeFeature((path, token) -> true, id -> {}, command -> true);
        for (int version : new int[] {0, 1}) {
            String error = assertThrows(CommandException.class, () -> tree.complete(caller(version), command(line)))
                    .getMessage();
            assertTrue(String.valueOf(error).startsWith("BUSY "), error);
            tree.complete(caller(version), command("blob put /session session if value session"));
        }
        tree.complete(caller(2), command(line));
    }

    private static Caller caller(int version) {
        return new Caller.Unknown() {
            @Override
            public int version() {
                return version;
            }
        };
    }
}

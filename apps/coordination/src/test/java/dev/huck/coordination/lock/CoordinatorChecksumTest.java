package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.StandaloneWriteContext;
import dev.huck.coordination.Coordinator;
import dev.huck.coordination.feature.CommandVersions;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.StateChecksum;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the coordinator's replicas compare. */
class CoordinatorChecksumTest {
    private static final long MILLISECOND = 1_000_000;
    private static final int COMMANDS = 1_000;

    /** In these lines, PATH stands for a random path, N for a small number, and $1 to $3 for the ids of sessions. */
    private static final List<String> WRITES = List.of(
            "session open ttl N id $N",
            "session open ttl 9 label N id $N",
            "session renew $N",
            "session close $N",
            "lock acquire /lock/N session $N",
            "lock acquire /lock/N shared session $N wait N",
            "lock release /lock/N N",
            "election campaign /election N session $N",
            "semaphore set /semaphore N",
            "semaphore acquire /semaphore permits N session $N",
            "barrier await /barrier 2 session $N request N",
            "barrier enter /double 2 session $N",
            "create set PATH",
            "create queue PATH",
            "set insert PATH N",
            "queue push PATH N",
            "queue pop PATH",
            "key put PATH N ttl N",
            "key put PATH N type text/html",
            "key put PATH N session $N",
            "key refresh PATH ttl N",
            "delete PATH");

    private static final List<String> READS =
            List.of("session list", "lock list", "election list", "semaphore list", "barrier list", "ls", "changes 0");

    private static final class Replica extends StandaloneWriteContext {
        Coordinator coordinator = new Coordinator();
        int version = CommandVersions.SUPPORTED.newest();
        long nanos = 1_700_000_000_000L * MILLISECOND;

        /** Returns the reply, or "null" if the command waits. */
        String ask(String line) throws IOException {
            String[] words =
                    line.replace("$", "00000000-0000-0000-0000-00000000000").split(" ", 2);
            CapturedReply reply = new CapturedReply();
            coordinator
                    .commands()
                    .run(this, Command.of(words[0], words.length == 1 ? new Object[0] : words[1].split(" ")), reply);
            return String.valueOf(reply.text());
        }

        Replica run(String lines) throws IOException {
            for (String line : lines.split("; ", -1)) {
                ask(line);
            }
            return this;
        }

        String askOrError(String line) throws IOException {
            try {
                return ask(line);
            } catch (CommandException e) {
                return String.valueOf(e.getMessage());
            }
        }

        void advance(long millis) throws IOException {
            nanos += millis * MILLISECOND;
            if (coordinator.nextTick() <= nanos) {
                coordinator.tick(this);
            }
        }

        void restart() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            coordinator.snapshot().writeTo(new DataOutputStream(bytes));
            coordinator = new Coordinator();
            coordinator.restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
        }

        Map<String, Long> checksum() {
            return StateChecksum.of(coordinator.comparableState().orElseThrow()).values();
        }

        List<String> visibleData() throws IOException {
            List<String> data = new ArrayList<>();
            for (String line : READS) {
                data.add(askOrError(line));
            }
            return data;
        }

        @Override
        public boolean await(Duration timeout, byte[]... topics) {
            return true;
        }

        @Override
        public int version() {
            return version;
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(nanos);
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
    }

    /** The version is also the seed. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void checksumFollowsEveryVisibleChangeAndSurvivesRestores(int firstVersion) throws IOException {
        RandomGenerator random = new SplittableRandom(firstVersion);
        Replica live = new Replica();
        Replica restored = new Replica();
        int changes = 0;
        for (int i = 0; i < COMMANDS; i++) {
            int millis = random.nextInt(200);
            for (Replica replica : List.of(live, restored)) {
                replica.version = i < COMMANDS / 2 ? firstVersion : CommandVersions.SUPPORTED.newest();
                replica.advance(millis);
            }
            List<String> data = live.visibleData();
            Map<String, Long> before = live.checksum();
            String line = i % 400 == 399 ? "afterbackup" : randomWrite(random);
            assertEquals(live.askOrError(line), restored.askOrError(line));
            if (!data.equals(live.visibleData())) {
                assertNotEquals(before, live.checksum(), line);
                changes++;
            }
            if (random.nextInt(10) == 0) {
                restored.restart();
            }
            assertEquals(live.checksum(), restored.checksum(), "after command " + i + ", " + line);
        }
        assertTrue(changes > COMMANDS / 4, "only " + changes + " changes");
    }

    private static String randomWrite(RandomGenerator random) {
        String line = WRITES.get(random.nextInt(WRITES.size())).replace("PATH", "/N/N");
        while (line.contains("N")) {
            line = line.replaceFirst("N", Integer.toString(random.nextInt(1, 4)));
        }
        return line;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    tree       | create set /a; set insert /a 1         | create set /a; set insert /a 2
                    changes    | key put /a 1; key put /a 3             | key put /a 2; key put /a 3
                    sessions   | session open ttl 5 id $1               | session open ttl 6 id $1
                    locks      | semaphore set /a 1                     | semaphore set /a 2
                    grant hold | hold-grants 5                          | hold-grants 6
                    last token | session open id $1; session close $1   | session open id $1; barrier await /a 1 session $1; session close $1
                    """)
    void differenceIsInOnePartThatNamesIt(String part, String one, String other) throws IOException {
        Map<String, Long> first = new Replica().run(one).checksum();
        Map<String, Long> second = new Replica().run(other).checksum();
        assertEquals(
                List.of(part),
                first.keySet().stream()
                        .filter(name -> !first.get(name).equals(second.get(name)))
                        .toList());
    }

    @Test
    void snapshotThatLacksTheEvictedChangesMakesNoDifference() throws IOException {
        Replica replica = new Replica();
        replica.version = 1;
        String put = "key put /a " + "x".repeat(1 << 20);
        for (int i = 0; i < 20; i++) {
            replica.run(put);
        }
        String known = replica.askOrError("changes 0 path /quiet");
        Map<String, Long> before = replica.checksum();
        replica.restart();
        assertNotEquals(known, replica.askOrError("changes 0 path /quiet"));
        assertEquals(before, replica.checksum());
    }

    @Test
    void originOfTheLeaseClockMakesNoDifference() throws IOException {
        Replica early = new Replica();
        early.advance(-500);
        early.run("hold-grants 0").advance(500);
        String lines = "session open id $1; session open id $2; lock acquire /a session $1;"
                + " lock acquire /a session $2 wait 5; hold-grants 9";
        assertEquals(new Replica().run(lines).checksum(), early.run(lines).checksum());
    }

    @Test
    void capturedStateIgnoresLaterWrites() throws IOException {
        Replica replica = new Replica().run("session open id $1; key put /a 1");
        Map<String, Long> expected = replica.checksum();
        ComparableState state = replica.coordinator.comparableState().orElseThrow();
        replica.run("lock acquire /a session $1; key put /a 2");
        assertEquals(expected, StateChecksum.of(state).values());
    }

    /** Replicas of different releases compare the parts that have the same name. */
    @Test
    void partThatIsComputedInAnotherWayNeedsAnotherName() throws IOException {
        List<String> parts = new ArrayList<>();
        new Replica()
                .run("session open id $1; session open id $2; key put /a/b 1 session $1; key put /c 2 ttl 5")
                .run("create set /s; set insert /s 1; create queue /q; queue push /q 1")
                .run("lock acquire /a session $1; lock acquire /a session $2 wait 5; hold-grants 9")
                .checksum()
                .forEach((name, value) -> parts.add(name + " " + Long.toHexString(value)));
        assertEquals("""
                tree 66e81643307b1dcd
                changes c6cb4bcfa9170d6e
                sessions dd325460d5600b10
                locks 6505cce9f2351cc5
                last token 910a2dec89025cc1
                grant hold 723b7d820caf31ee""", String.join("\n", parts));
    }
}

package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.lock.FakeLockEngine.PendingCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockCommandsTest {
    private final LockInvariants invariants = new LockInvariants();
    private final FakeLockEngine log = new FakeLockEngine(1, this::check);
    private String one = "";
    private String two = "";

    private void check() {
        invariants.check(log.feature.locks);
    }

    @BeforeEach
    void open() {
        one = log.ask("SESSION OPEN LABEL one TTL 3600");
        two = log.ask("SESSION OPEN ttl 3600 label two");
    }

    @Test
    void singleCommandAcquiresLockWithImplicitSession() {
        assertEquals("1", log.ask("lock acquire /jobs/nightly ttl 60"));
        PendingCommand waits = log.send("LOCK ACQUIRE /jobs/nightly");
        log.advanceSeconds(50);
        assertEquals("60", log.ask("LOCK RENEW /jobs/nightly 1"));
        log.advanceSeconds(55);
        assertTrue(waits.isOpen(), "the periodic probes keep the blocked command's session alive");
        assertEquals("1", log.ask("LOCK RELEASE /jobs/nightly 1"));
        assertEquals("2", waits.answer);
        assertEquals("0", log.ask("LOCK RELEASE /jobs/nightly 1"));
        log.advanceSeconds(31);
        assertEquals("null", log.ask("LOCK GET /jobs/nightly"), "the lock expires without a renewal");
    }

    @Test
    void blockedAcquireReturnsNullAfterItsTimeout() {
        assertEquals("1", log.ask("LOCK ACQUIRE /a"));
        assertEquals("null", log.ask("LOCK ACQUIRE /a WAIT 0"));
        PendingCommand waits = log.send("LOCK ACQUIRE /a WAIT 1.5");
        log.advanceSeconds(1);
        assertTrue(waits.isOpen());
        log.advanceSeconds(1.1);
        assertEquals("null", waits.answer);
        assertEquals(3, log.feature.locks.sessions.all().size());
    }

    @Test
    void lockHolderCanAcquireItAgain() {
        String mine = "LOCK ACQUIRE /a SESSION " + one + " REQUEST ";
        assertEquals("1", log.ask(mine + 1));
        assertEquals("1", log.ask(mine + 2));
        PendingCommand other = log.send("LOCK ACQUIRE /a SESSION " + one + " AS other REQUEST 3");
        assertEquals("1", log.ask("LOCK RELEASE /a 1 REQUEST 2"));
        assertEquals("0", log.ask("LOCK RELEASE /a 1 REQUEST 2"));
        assertTrue(other.isOpen());
        assertEquals("1", log.ask("LOCK RELEASE /a 1 REQUEST 1"));
        assertEquals("2", other.answer);
    }

    @Test
    void readersShareLockButDoNotOvertakeWaitingWriter() {
        String a = log.ask("LOCK ACQUIRE /a SHARED SESSION " + one);
        assertEquals("2", log.ask("LOCK ACQUIRE /a SHARED SESSION " + two));
        assertTrue(log.ask("LOCK ACQUIRE /a SESSION " + two).startsWith("ERR you hold this lock SHARED"));
        PendingCommand writer = log.send("LOCK ACQUIRE /a");
        PendingCommand reader = log.send("LOCK ACQUIRE /a SHARED");
        log.ask("LOCK RELEASE /a " + a);
        assertTrue(writer.isOpen());
        log.ask("LOCK RELEASE /a 2");
        assertEquals("3", writer.answer);
        assertTrue(reader.isOpen());
        log.ask("LOCK RELEASE /a 3");
        assertEquals("4", reader.answer);
    }

    @Test
    void queuedClaimKeepsItsPositionWithoutConnection() {
        log.ask("LOCK ACQUIRE /a SESSION " + one);
        assertEquals("null", log.ask("LOCK ACQUIRE /a SESSION " + two + " QUEUE"));
        PendingCommand later = log.send("LOCK ACQUIRE /a");
        log.ask("LOCK RELEASE /a 1");
        assertEquals("2", log.ask("LOCK ACQUIRE /a SESSION " + two));
        assertTrue(later.isOpen());
        assertEquals("1", log.ask("SESSION CLOSE " + two));
        assertEquals("3", later.answer);
    }

    @Test
    void acquireThatCannotBlockFailsWithBusyAndCanBeRetried() {
        log.ask("LOCK ACQUIRE /a SESSION " + one);
        String second = "LOCK ACQUIRE /a SESSION " + two + " REQUEST 1";
        assertTrue(String.valueOf(log.askWithoutBlocking(second)).startsWith("BUSY "));
        PendingCommand waits = log.send(second);
        log.ask("LOCK RELEASE /a 1");
        assertEquals("2", waits.answer);
    }

    @Test
    void blockedAcquireFailsWhenItsSessionEnds() {
        log.ask("LOCK ACQUIRE /a SESSION " + one);
        PendingCommand waits = log.send("LOCK ACQUIRE /a SESSION " + two);
        log.ask("SESSION CLOSE " + two);
        assertTrue(String.valueOf(waits.answer).startsWith("ENDED "));
    }

    @Test
    void electionReportsItsLeaderToObservers() {
        PendingCommand observer = log.send("ELECTION OBSERVE /leader 0");
        assertEquals("null", log.ask("ELECTION LEADER /leader"));
        assertEquals("1", log.ask("ELECTION CAMPAIGN /leader host1:80 SESSION " + one));
        String leader = "{4} value host1:80 token 1 session " + one + " label one";
        assertEquals(leader, observer.answer);
        assertEquals(leader, log.ask("ELECTION LEADER /leader"));
        observer = log.send("ELECTION OBSERVE /leader 1");
        PendingCommand second = log.send("ELECTION CAMPAIGN /leader host2:80 SESSION " + two);
        assertTrue(observer.isOpen());
        log.ask("ELECTION RESIGN /leader 1");
        assertEquals("2", second.answer);
        assertTrue(String.valueOf(observer.answer).startsWith("{4} value host2:80 token 2"));
        PendingCommand impatient = log.send("ELECTION OBSERVE /leader 2 WAIT 1");
        log.advanceSeconds(1.5);
        assertEquals("null", impatient.answer);
    }

    @Test
    void semaphoreGrantsPermitsInOrderOfArrival() {
        assertTrue(log.ask("SEMAPHORE ACQUIRE /s").contains("SEMAPHORE SET /s"));
        log.ask("SEMAPHORE SET /s 3");
        assertEquals("1", log.ask("SEMAPHORE ACQUIRE /s PERMITS 2"));
        PendingCommand two = log.send("SEMAPHORE ACQUIRE /s PERMITS 2");
        PendingCommand single = log.send("SEMAPHORE ACQUIRE /s");
        assertTrue(single.isOpen(), "a small request does not pass a large one");
        assertTrue(log.ask("SEMAPHORE ACQUIRE /s PERMITS 4").startsWith("ERR /s has only 3 permits"));
        log.ask("SEMAPHORE SET /s 5");
        assertEquals("2", two.answer);
        assertEquals("3", single.answer);
        assertTrue(log.ask("SEMAPHORE DELETE /s").startsWith("INUSE "));
        PendingCommand large = log.send("SEMAPHORE ACQUIRE /s PERMITS 5");
        PendingCommand small = log.send("SEMAPHORE ACQUIRE /s PERMITS 1");
        log.ask("SEMAPHORE SET /s 4");
        assertEquals("null", large.answer, "a request for more permits than exist is dropped");
        assertTrue(small.isOpen());
        log.ask("SEMAPHORE RELEASE /s 1");
        assertEquals("4", small.answer);
        log.ask("SEMAPHORE RELEASE /s 2");
        log.ask("SEMAPHORE RELEASE /s 3");
        log.ask("SEMAPHORE RELEASE /s 4");
        assertEquals("1", log.ask("SEMAPHORE DELETE /s"));
    }

    @Test
    void barrierOpensWhenAllPartiesHaveArrived() {
        PendingCommand first = log.send("BARRIER AWAIT /b 3 SESSION " + one + " REQUEST 1");
        PendingCommand gone = log.send("BARRIER AWAIT /b 3");
        log.disconnect(gone);
        assertTrue(log.ask("BARRIER AWAIT /b 2").startsWith("ERR the barrier /b is waiting for 3"));
        log.advanceSeconds(6);
        PendingCommand second = log.send("BARRIER AWAIT /b 3");
        assertTrue(first.isOpen(), "a party that has left does not count");
        assertEquals("3", log.ask("BARRIER AWAIT /b 3"));
        assertEquals("1", first.answer);
        assertEquals("2", second.answer);
        assertEquals("1", log.ask("BARRIER AWAIT /b 3 SESSION " + one + " REQUEST 1"), "a retry after a lost reply");
        assertTrue(
                log.send("BARRIER AWAIT /b 3 SESSION " + one + " REQUEST 2").isOpen(),
                "a new request waits for the next round");
    }

    @Test
    void doubleBarrierPartiesEnterAndLeaveTogether() {
        PendingCommand first = log.send("BARRIER ENTER /b 2");
        assertEquals("2", log.ask("BARRIER ENTER /b 2 SESSION " + one));
        assertEquals("1", first.answer);
        PendingCommand third = log.send("BARRIER ENTER /b 2");
        PendingCommand fourth = log.send("BARRIER ENTER /b 2");
        assertTrue(fourth.isOpen(), "the others are still inside");
        PendingCommand leaves = log.send("BARRIER LEAVE /b 1");
        assertTrue(leaves.isOpen());
        assertTrue(log.send("BARRIER LEAVE /b 1").isOpen(), "a retry after a lost reply");
        assertEquals("null", log.ask("BARRIER LEAVE /b 1 WAIT 0"));
        log.ask("SESSION CLOSE " + one);
        assertEquals("1", leaves.answer, "a party that dies has left");
        assertEquals("3", third.answer);
        assertEquals("4", fourth.answer);
        assertEquals("1", log.ask("BARRIER LEAVE /b 1"));
    }

    @Test
    void getAndListShowHoldersAndWaiters() {
        log.ask("LOCK ACQUIRE /a/b SESSION " + one);
        log.send("LOCK ACQUIRE /a/b SESSION " + two + " AS thread-3");
        log.ask("LOCK ACQUIRE /c");
        String place = "{4} path /a/b kind lock holders [1] {6} token 1 session " + one
                + " label one mode exclusive requests 1 left 3600 waiters [1] {4} session " + two
                + " label two as thread-3 mode exclusive";
        assertEquals(place, log.ask("LOCK GET /a/b"));
        assertEquals("[1] " + place, log.ask("LOCK LIST /a"));
        assertTrue(log.ask("LOCK LIST").startsWith("[2] "));
        assertEquals("[0]", log.ask("ELECTION LIST"));
        assertEquals(
                "{5} session " + one + " label one ttl 3600 left 3600 claims [1] /a/b", log.ask("SESSION GET " + one));
        assertTrue(log.ask("SESSION LIST").startsWith("[3] "));
        String first = log.ask("SESSION LIST COUNT 1").replaceAll("(?s).*?(\\p{XDigit}{8}-[\\p{XDigit}-]{27}).*", "$1");
        assertTrue(log.ask("SESSION LIST AFTER " + first + " COUNT 5").startsWith("[2] "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            LOCK ACQUIRE job                      | ERR a path begins with a slash
            LOCK ACQUIRE /a//b                    | ERR a path has single slashes
            LOCK ACQUIRE /a TTL 4                 | ERR TTL is a whole number from 5 to 3600, not '4'
            LOCK ACQUIRE /a TTL                   | ERR 'TTL' can't be used here, or lacks its value; see LOCK HELP
            LOCK ACQUIRE /a PERMITS 2             | ERR 'PERMITS' can't be used here
            LOCK ACQUIRE /a WAIT soon             | ERR WAIT is a number of seconds
            LOCK ACQUIRE /a WAIT -1               | ERR WAIT is a number of seconds
            LOCK ACQUIRE /a QUEUE                 | ERR QUEUE, REQUEST and AS need a SESSION
            LOCK ACQUIRE /a SESSION me            | ERR a session's id is what SESSION OPEN has returned
            SEMAPHORE ACQUIRE /a SHARED           | ERR 'SHARED' can't be used here
            BARRIER AWAIT /a none                 | ERR the number of parties is a whole number
            LOCK RELEASE /a first                 | ERR a token is a whole number
            LOCK RELEASE /a 1 NOW 2               | ERR after the token, only REQUEST
            ELECTION OBSERVE /a 1 WAIT            | ERR after the token, only WAIT
            SESSION OPEN TTL                      | ERR use SESSION OPEN [TTL seconds]
            LOCK TAKE /a                          | ERR unknown subcommand 'TAKE'. Try LOCK HELP.
            LOCK ACQUIRE                          | ERR wrong number of arguments
            """)
    void errorRepliesExplainTheExpectedSyntax(String line, String error) {
        String answer = log.ask(line);
        assertTrue(answer.startsWith(error), answer);
    }

    @Test
    void pathInUseAsLockCannotBeUsedAsElection() {
        log.ask("LOCK ACQUIRE /a");
        assertEquals("WRONGTYPE /a is in use as lock, not as election", log.ask("ELECTION CAMPAIGN /a x"));
        assertEquals(3, log.feature.locks.sessions.all().size(), "the refused command leaves no session behind");
    }
}

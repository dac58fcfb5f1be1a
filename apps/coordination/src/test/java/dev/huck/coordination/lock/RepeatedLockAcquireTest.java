package dev.huck.coordination.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.coordination.lock.FakeLockEngine.PendingCommand;
import org.junit.jupiter.api.Test;

/** Tests a session that acquires the same path more than once. */
class RepeatedLockAcquireTest {
    private final FakeLockEngine log = new FakeLockEngine(1, () -> {});
    private final String session = " SESSION " + log.ask("SESSION OPEN");

    private void assertRefused(String error, String line) {
        String answer = log.ask(line);
        assertTrue(answer.startsWith(error), answer);
    }

    @Test
    void singleReleaseDoesNotFreeLockAcquiredTwice() {
        log.ask("LOCK ACQUIRE /a REQUEST 1" + session);
        log.ask("LOCK ACQUIRE /a REQUEST 2" + session);
        PendingCommand other = log.send("LOCK ACQUIRE /a");
        assertRefused("ERR this token was acquired 2 times", "LOCK RELEASE /a 1");
        assertEquals("1", log.ask("LOCK RELEASE /a 1 REQUEST 2"));
        assertTrue(other.isOpen());
        assertEquals("1", log.ask("LOCK RELEASE /a 1"));
        assertEquals("2", other.answer);
    }

    @Test
    void repeatedRequestWithMorePermitsIsRefused() {
        log.ask("SEMAPHORE SET /s 6");
        assertEquals("1", log.ask("SEMAPHORE ACQUIRE /s" + session));
        assertEquals("1", log.ask("SEMAPHORE ACQUIRE /s" + session));
        assertRefused("ERR this repeats a request with PERMITS 1", "SEMAPHORE ACQUIRE /s PERMITS 5" + session);
        assertEquals("2", log.ask("SEMAPHORE ACQUIRE /s PERMITS 5 REQUEST 1" + session));
        assertEquals("null", log.ask("SEMAPHORE ACQUIRE /s WAIT 0"));
    }

    @Test
    void candidateCannotCampaignWithSecondValue() {
        assertEquals("1", log.ask("ELECTION CAMPAIGN /e old" + session));
        assertRefused("ERR you already campaign", "ELECTION CAMPAIGN /e new" + session);
        assertRefused("ERR you already campaign", "ELECTION CAMPAIGN /e new REQUEST 1" + session);
        assertEquals("1", log.ask("ELECTION RESIGN /e 1"));
        assertEquals("2", log.ask("ELECTION CAMPAIGN /e new" + session));
    }

    @Test
    void repeatedRequestCannotChangeLockMode() {
        log.ask("LOCK ACQUIRE /a" + session);
        assertRefused("ERR this repeats a request that was not SHARED", "LOCK ACQUIRE /a SHARED" + session);
        assertEquals("1", log.ask("LOCK ACQUIRE /a SHARED REQUEST 1" + session));
    }
}

package dev.huck.system.campaign;

import static dev.huck.system.campaign.TimedWrite.NEVER;
import static dev.huck.system.campaign.TimedWrite.TTL_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the checks of a mix accept what is right, and nothing else. */
class MixChecksTest {
    private static final long SENT = 100_000;
    private static final TimedWrite PLAIN = new TimedWrite("k", 9, false, false, SENT, SENT + 10);
    private static final TimedWrite EXPIRING = new TimedWrite("k", 9, true, false, SENT, SENT + 10);
    private static final TimedWrite UNANSWERED = new TimedWrite("k", 9, true, false, SENT, NEVER);

    private static Map<String, StoredValue> stored(long expiresAt) {
        return Map.of("k", new StoredValue(StoredValue.checksum(TimedWrite.value("k", 9)), expiresAt));
    }

    private static String check(TimedWrite write, Map<String, StoredValue> data, long moment) {
        return String.join("\n", TimedWrite.check(List.of(write), data, moment, moment));
    }

    @Test
    void acknowledgedWriteMustBeThereWithItsValue() {
        assertEquals("", check(PLAIN, stored(-1), NEVER));
        assertTrue(check(PLAIN, Map.of(), NEVER).contains("are lost"));
        assertTrue(check(PLAIN, Map.of("k", new StoredValue(1, -1)), NEVER).contains("another value"));
    }

    @Test
    void unansweredWriteMayBeMissingOrLate() {
        assertEquals("", check(UNANSWERED, Map.of(), NEVER));
        assertEquals("", check(UNANSWERED, stored(SENT + TTL_MILLIS + 20_000), NEVER));
    }

    @Test
    void expiryMustFollowTheTrueClock() {
        assertEquals("", check(EXPIRING, stored(SENT + TTL_MILLIS + 5), NEVER));
        assertTrue(check(EXPIRING, stored(SENT + TTL_MILLIS - 5_000), NEVER).contains("early"));
        assertTrue(check(EXPIRING, stored(SENT + TTL_MILLIS + 5_000), NEVER).contains("late"));
        assertTrue(check(EXPIRING, stored(-1), NEVER).contains("an expiry"));
    }

    @Test
    void restoreMustHaveEarlierWritesAndNoLaterOnes() {
        assertTrue(check(PLAIN, Map.of(), SENT + 11).contains("are lost"));
        assertTrue(check(PLAIN, stored(-1), SENT - 1).contains("sent later"));
        assertEquals("", check(PLAIN, Map.of(), SENT - 1));
        assertEquals("", check(PLAIN, Map.of(), SENT + 5));
        assertEquals("", check(PLAIN, stored(-1), SENT + 5));
    }

    @Test
    void restoreOfShardsMayEndBeforeSplitCommandThatWasUnderWay() {
        List<TimedWrite> slow = List.of(new TimedWrite("k", 9, false, true, SENT, SENT + 9_000));
        assertEquals(SENT - 2_000, TimedWrite.completeBefore(slow, SENT + 8_000));
        assertEquals(SENT + 8_000, TimedWrite.completeBefore(slow, SENT + 10_000));
    }

    @Test
    void copyDiffersByMissingKeyExtraKeyOrExpiry() {
        assertNull(StoredValue.difference(stored(5), stored(5)));
        for (String difference : new String[] {
            StoredValue.difference(stored(5), Map.of()),
            StoredValue.difference(Map.of(), stored(5)),
            StoredValue.difference(stored(5), stored(6))
        }) {
            assertTrue(difference.startsWith("1 of 1 keys differ; k is "), difference);
        }
    }

    private static ReportedHealth health(String up, List<String> unavailable, String... problems) {
        return ReportedHealth.parse(List.of(
                "unavailable", unavailable,
                "under-replicated", List.of(),
                "not-spread", List.of(),
                "problems", List.of(problems),
                "nodes", List.of(List.of("id", "a", "up", up))));
    }

    @Test
    void statusIsCleanOnlyWithoutAnyProblem() {
        assertTrue(health("yes", List.of()).isClean());
        assertFalse(health("no", List.of()).isClean());
        assertFalse(health("yes", List.of("shard-0")).isClean());
        assertFalse(health("yes", List.of(), "the zone of a is down").isClean());
    }

    @Test
    void oneSentenceMustNameTheFaultAndAllItsNodes() {
        List<String> link = List.of("reach", "n1", "n2");
        assertTrue(health("yes", List.of(), "n1 can't reach n2").mentions(link));
        assertFalse(health("yes", List.of(), "n1 can't reach n3", "the clock of n2 is wrong")
                .mentions(link));
    }
}

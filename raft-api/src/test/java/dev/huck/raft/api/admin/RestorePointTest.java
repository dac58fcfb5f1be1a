package dev.huck.raft.api.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestorePointTest {
    @Test
    void usualSpellingsOfATimeMeanTheSameInstant() {
        for (String text : List.of(
                "2030-05-17T14:30Z",
                "2030-05-17t14:30:00.000000000z",
                "2030-05-17 14:30:00 UTC",
                "2030-05-17 16:30:00+02",
                "2030-05-17 16:30:00,000 +0200",
                "2030-05-17T09:30-05:00")) {
            assertEquals(new RestorePoint.Time(Instant.parse("2030-05-17T14:30:00Z")), RestorePoint.parse(text), text);
        }
    }

    @Test
    void positionWithoutOrdinalMeansTheEntrysFirstCommand() {
        assertEquals(new RestorePoint.Position(12, 0), RestorePoint.parse("12"));
        assertEquals(new RestorePoint.Position(12, 3), RestorePoint.parse("12:3"));
    }

    @Test
    void timeWithoutZoneAndImpossiblePointsAreRefused() {
        for (String text : List.of("2030-05-17T14:30", "2030-05-17", "", "0", "-1", "1:", "9999-01-01T00:00Z")) {
            assertThrows(IllegalArgumentException.class, () -> RestorePoint.parse(text), text);
        }
    }
}

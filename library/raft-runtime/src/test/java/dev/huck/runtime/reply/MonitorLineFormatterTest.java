package dev.huck.runtime.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class MonitorLineFormatterTest {
    /** Programs parse the MONITOR output, so it must not depend on the locale. */
    @Test
    void monitorLineIsTheSameInEveryLocale() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
        try {
            String line =
                    MonitorLineFormatter.of(Command.of("get", "a\u0001"), 3, "127.0.0.1:5", 1_700_000_000_001_002_000L);
            assertEquals("1700000000.001002 [3 127.0.0.1:5] \"get\" \"a\\x01\"", line);
        } finally {
            Locale.setDefault(before);
        }
    }
}

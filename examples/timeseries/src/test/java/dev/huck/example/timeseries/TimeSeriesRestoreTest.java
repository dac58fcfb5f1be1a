package dev.huck.example.timeseries;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TimeSeriesRestoreTest {
    private static void restore(Object... parts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (Object part : parts) {
            if (part instanceof String text) {
                out.writeUTF(text);
            } else if (part instanceof Integer number) {
                out.writeInt(number);
            } else if (part instanceof Long number) {
                out.writeLong(number);
            } else {
                out.writeDouble((Double) part);
            }
        }
        new TimeSeries().restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }

    private static void assertRefused(Object... parts) {
        assertThrows(IOException.class, () -> restore(parts));
    }

    @Test
    void restoreRejectsMalformedSnapshots() throws IOException {
        restore(2, "a", 0L, 2, 10L, 1.5, 20L, 2.5, "b", 60L, 0);
        assertRefused(-1);
        assertRefused(1, "a", -1L, 0);
        assertRefused(1, "a", Long.MAX_VALUE, 0);
        assertRefused(1, "a", 0L, -1);
        assertRefused(1, "a", 0L, 1, -10L, 1.5);
        assertRefused(1, "a", 0L, 1, 10L, Double.NaN);
        assertRefused(1, "a", 0L, 2, 20L, 2.5, 10L, 1.5);
        assertRefused(1, "a", 0L, 2, 10L, 1.5);
        assertRefused(2, "a", 0L, 0, "a", 0L, 0);
    }
}

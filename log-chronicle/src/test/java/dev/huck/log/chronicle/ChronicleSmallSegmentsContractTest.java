package dev.huck.log.chronicle;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the log store contract with segments so small that a new segment starts every few changes. */
@Tag("long")
class ChronicleSmallSegmentsContractTest extends ChronicleLogStoreContractTest {
    private static final String PROPERTY = "huck.log.chronicle.segment-bytes";
    private static final String BYTES = "150000"; // Chronicle's index alone takes over 130,000 bytes.

    @BeforeAll
    static void setSmallSegmentSize() {
        System.setProperty(PROPERTY, BYTES);
    }

    @AfterAll
    static void restoreSegmentSize() {
        System.clearProperty(PROPERTY);
    }

    @Override
    protected List<String> jvmOptions() {
        List<String> options = new ArrayList<>(super.jvmOptions());
        options.add("-D" + PROPERTY + "=" + BYTES);
        return options;
    }
}

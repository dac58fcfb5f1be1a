package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MemoryDoctorTest {
    @Test
    void memoryDoctorWarnsAboveNinetyPercentHeapUsage() {
        assertTrue(DiagnosticCommands.memoryDoctorAdvice(900, 1000).contains("can't find any memory issue"));
        assertTrue(DiagnosticCommands.memoryDoctorAdvice(901, 1000).contains("nearly full"));
    }
}

package dev.huck.raft.core.commands;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MemoryDoctorTest {
    @Test
    void warnsOnceNineTenthsOfTheHeapAreInUse() {
        assertTrue(DiagnosisCommands.advice(900, 1000).contains("can't find any memory issue"));
        assertTrue(DiagnosisCommands.advice(901, 1000).contains("nearly full"));
    }
}

package dev.huck.runtime.comparison;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

class FailureCausesTest {
    @Test
    void diskNeverDropsACommand() {
        assertFalse(FailureCauses.mayBeCommand(new IOException("No space left on device"), false));
        assertFalse(
                FailureCauses.mayBeCommand(new UncheckedIOException(new IOException("the store is damaged")), true));
    }

    @Test
    void valueThatCannotBeEncodedDropsItsCommandEvenBesideASilentMember() {
        Throwable tooLong = new UncheckedIOException(new UTFDataFormatException());
        assertTrue(FailureCauses.mayBeCommand(tooLong, true));
        assertFalse(FailureCauses.dependsOnNode(tooLong));
    }

    @Test
    void otherIoExceptionNeedsAllMembers() {
        assertTrue(FailureCauses.mayBeCommand(new IOException("unexpected end"), false));
        assertTrue(FailureCauses.dependsOnNode(new IOException("unexpected end")));
    }
}

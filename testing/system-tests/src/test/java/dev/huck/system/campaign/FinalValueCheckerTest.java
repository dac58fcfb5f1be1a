package dev.huck.system.campaign;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.system.campaign.RecordedOperation.CommandType;
import dev.huck.system.campaign.RecordedOperation.Completion;
import java.util.List;
import org.junit.jupiter.api.Test;

class FinalValueCheckerTest {
    @Test
    void onlyAWriteWithAnUnknownOutcomeExplainsALaterChange() {
        List<RecordedOperation> late = List.of(new RecordedOperation(
                0, "a", CommandType.APPEND, "list", "<16>", 0, Long.MAX_VALUE, Completion.UNKNOWN, ""));
        assertTrue(FinalValueChecker.mayBecome("<6>", "<6>", late));
        assertTrue(FinalValueChecker.mayBecome("<6>", "<6><16>", late));
        assertFalse(FinalValueChecker.mayBecome("<6>", "<6><16><16>", late));
        assertFalse(FinalValueChecker.mayBecome("<6>", "<16>", late));
        assertFalse(FinalValueChecker.mayBecome("<6>", "<6><16>", List.of()));
    }
}

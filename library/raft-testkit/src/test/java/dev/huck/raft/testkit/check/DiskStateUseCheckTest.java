package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskStateUseCheckTest {
    private static List<String> violations(String calls) {
        List<String> violations = new ArrayList<>();
        DiskStateUseCheck check = new DiskStateUseCheck((invariant, message) -> violations.add(message), "n1");
        for (String call : calls.split(" ", -1)) {
            switch (call) {
                case "create" -> check.created();
                case "open" -> check.opened(5);
                case "open-empty" -> check.opened(0);
                case "commit" -> check.committing(7);
                case "invalidate" -> check.committing(0);
                case "rollback" -> check.rollingBack();
                case "clear" -> check.clearing();
                case "restore" -> check.restoring();
                case "capture" -> check.capturing(true);
                case "capture-unasked" -> check.capturing(false);
                case "write" -> check.writingSnapshot(false);
                case "write-discarded" -> check.writingSnapshot(true);
                case "discard" -> check.discardingSnapshot(false);
                case "discard-again" -> check.discardingSnapshot(true);
                case "fail" -> check.failed();
                case "close" -> check.closing();
                case "stop" -> check.stopped();
                default -> throw new IllegalArgumentException(call);
            }
        }
        return violations;
    }

    @Test
    void callsThatKeepTheContractAreNoViolation() {
        assertEquals(
                List.of(),
                violations("create open-empty clear invalidate commit capture commit write discard rollback invalidate"
                        + " clear restore commit fail close stop"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            create create                      | creates a second state machine
            open open                          | opens its state twice
            commit                             | commits its state, which is not open
            open close rollback                | rolls back its state, which is not open
            open-empty commit                  | commits leftover data that it has not cleared
            open invalidate commit             | commits leftover data that it has not cleared
            open restore                       | restores its state without clearing it first
            open capture-unasked               | captures a snapshot that nobody needs
            open capture clear                 | clears its state before it has discarded a snapshot
            open capture close                 | closes its state before it has discarded a snapshot
            open capture write-discarded       | reads a snapshot that it has discarded
            open capture discard discard-again | discards a snapshot twice
            open fail commit                   | commits its state after the store has failed
            open close close                   | closes its state, which is not open
            open stop                          | has stopped without closing its state
            """)
    void callThatBreaksTheContractIsReported(String calls, String expected) {
        assertEquals(List.of("n1 " + expected), violations(calls));
    }
}

package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each case lists the requests sent on a connection, in order, and the positions of the requests to resend. w is a
 * write and r a read; a capital letter means that the caller blocks on the reply. + means answered, - refused, ?
 * unknown outcome, ! refused permanently.
 */
class RetryPolicyTest {
    @ParameterizedTest
    @CsvSource({
        "w+ r+ w+, ''",
        "w+ w- r- w-, 1 2 3",
        // A write with an unknown outcome is not retried; the requests after it are.
        "w? r? w-, 1 2",
        "r? w-, 0 1",
        // A request is not retried if a later write has taken effect, or may have.
        "w- w+ w-, 2",
        "r? w? r?, 2",
        "w- r- w?, ''",
        // A synchronous request is retried anyway, because the later write can't depend on it.
        "W- w+, 0",
        "R? W? R?, 0 2",
        "W? w-, 1",
        // A read is retried if it did not see the retried write before it.
        "w- r+, 0 1",
        "r+ w- r+, 1 2",
        "w! w-, 1",
        "w! r+, 1",
    })
    void retriesPreserveTheOrderOfCommands(String sent, String again) {
        List<PendingRequest> requests = new ArrayList<>();
        for (String word : sent.split(" ")) {
            boolean isAwaited = Character.isUpperCase(word.charAt(0));
            PendingRequest request = PendingRequest.of(
                    Command.of(word.substring(0, 1).toLowerCase(java.util.Locale.ROOT)),
                    ReadOptions.DEFAULT,
                    0,
                    isAwaited);
            request.answer = switch (word.charAt(1)) {
                case '+' -> Answer.of(new Result.Int(1));
                case '-' -> ReplyClassifier.notExecuted("no leader");
                case '!' -> Answer.of(new Result.Error("OOM no memory"));
                default -> ReplyClassifier.unknown("no reply");
            };
            requests.add(request);
        }
        List<PendingRequest> repeated = RetryPolicy.selectRetries(
                requests, request -> request.isRead(command -> command.name().equals("r")));
        assertEquals(
                again,
                String.join(
                        " ",
                        repeated.stream()
                                .map(each -> "" + requests.indexOf(each))
                                .toList()));
    }
}

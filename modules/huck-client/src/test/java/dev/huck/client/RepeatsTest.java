package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What was sent on a connection, in order, and what of that is sent again. w is a write and r a read; in capitals, somebody
 * waits for it. + is done, - refused, ? unknown, ! refused for good.
 */
class RepeatsTest {
    @ParameterizedTest
    @CsvSource({
        "w+ r+ w+, ''",
        "w+ w- r- w-, 1 2 3",
        // An unknown write is not repeated, and nothing overtakes it.
        "w? r? w-, 1 2",
        "r? w-, 0 1",
        // Too late: a later write has taken effect, or may have.
        "w- w+ w-, 2",
        "r? w? r?, 2",
        "w- r- w?, ''",
        // Who waits has not sent the later write because of this one.
        "W- w+, 0",
        "R? W? R?, 0 2",
        "W? w-, 1",
        // A read that did not see the write before it.
        "w- r+, 0 1",
        "r+ w- r+, 1 2",
        "w! w-, 1",
        "w! r+, 1",
    })
    void orderIsKept(String sent, String again) {
        List<Request> requests = new ArrayList<>();
        for (String word : sent.split(" ")) {
            boolean isAwaited = Character.isUpperCase(word.charAt(0));
            Request request = Request.of(
                    Command.of(word.substring(0, 1).toLowerCase(java.util.Locale.ROOT)),
                    ReadOptions.DEFAULT,
                    0,
                    isAwaited);
            request.answer = switch (word.charAt(1)) {
                case '+' -> Replies.answer(new Result.Int(1));
                case '-' -> Replies.notDone("no leader");
                case '!' -> Replies.answer(new Result.Error("OOM no memory"));
                default -> Replies.unknown("no reply");
            };
            requests.add(request);
        }
        List<Request> repeated = Repeats.of(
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

package dev.huck.runtime.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the limit for the replies of in-process clients. */
class ReplyResultCollectorTest {
    @Test
    void onlyTheReplyThatExceedsTheLimitIsReplaced() {
        ReplyResultCollector replies = new ReplyResultCollector(2500);
        replies.integer(1);
        replies.array(2);
        replies.array(3);
        for (int i = 0; i < 4; i++) {
            replies.bulk(new byte[1000]);
        }
        replies.integer(2);
        assertEquals(
                List.of(new Result.Int(1), new Result.Error(ExactlyOneReplyGuard.TOO_LONG), new Result.Int(2)),
                replies.take().stream().map(Answer::result).toList());
    }
}

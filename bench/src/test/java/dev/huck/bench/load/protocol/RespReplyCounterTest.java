package dev.huck.bench.load.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RespReplyCounterTest {
    private static final List<String> REPLIES = List.of(
            "+OK\r\n",
            ":-12\r\n",
            "$5\r\n*1\r\n$\r\n",
            "$0\r\n\r\n",
            "$-1\r\n",
            "*0\r\n",
            "*-1\r\n",
            "*3\r\n:1\r\n*2\r\n$2\r\n\r\n\r\n*0\r\n+x\r\n",
            "*1\r\n*1\r\n*1\r\n$-1\r\n",
            "+end\r\n");

    @Test
    void respRepliesOfEveryTypeAreCountedHoweverTheirBytesAreSplit() throws IOException {
        String all = String.join("", REPLIES);
        for (int cut = 0; cut <= all.length(); cut++) {
            RespReplyCounter counter = new RespReplyCounter(new ErrorReplyCounter());
            int before = counter.count(bytes(all.substring(0, cut)));
            assertEquals(endedIn(cut), before, "cut at " + cut);
            assertEquals(REPLIES.size() - before, counter.count(bytes(all.substring(cut))), "cut at " + cut);
        }
    }

    private static int endedIn(int bytes) {
        int ended = 0;
        int end = 0;
        for (String reply : REPLIES) {
            end += reply.length();
            ended += end <= bytes ? 1 : 0;
        }
        return ended;
    }

    @Test
    void counterIncludesErrorsInsideArraysAndKeepsTheFirstErrorText() throws IOException {
        ErrorReplyCounter errors = new ErrorReplyCounter();
        RespReplyCounter counter = new RespReplyCounter(errors);
        assertEquals(0, counter.count(bytes("*2\r\n+OK\r\n-ERR no")));
        assertEquals(2, counter.count(bytes(" such thing\r\n-TRY 127.0.0.1:1\r\n")));
        assertEquals(2, errors.count());
        assertEquals("ERR no such thing", errors.first());
    }

    @Test
    void counterRejectsInputThatIsNotResp() {
        RespReplyCounter counter = new RespReplyCounter(new ErrorReplyCounter());
        assertThrows(IOException.class, () -> counter.count(bytes("HTTP/1.1 400 Bad Request\r\n")));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
}

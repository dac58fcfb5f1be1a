package dev.huck.bench.load.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests counting the coordination service's HTTP responses and etcd's gRPC replies. */
class ProtocolReplyCounterTest {
    private static final byte[] CREATED =
            ascii("HTTP/1.1 201 Created\r\nindex: 7\r\ncontent-length: 12\r\nterm: 1\r\n\r\nHTTP\r\n\r\n-end");
    private static final byte[] EMPTY = ascii("HTTP/1.1 204 No Content\r\ncontent-length: 0\r\n\r\n");
    private static final byte[] CHUNKED =
            ascii("HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\nA\r\n0\r\n\r\n12345\r\n1\r\nx\r\n0\r\n\r\n");
    private static final byte[] UNKNOWN =
            ascii("HTTP/1.1 504 Gateway Timeout\r\ncontent-length: 3\r\nconnection: keep-alive\r\n\r\nwhy");

    private static final byte STATUS_200 = (byte) 0x88;
    private static final byte NEW_NAME = 0x40;
    private static final int END_HEADERS = 4;
    private static final int BOTH = END_HEADERS | EtcdPutProtocol.END_STREAM;
    private static final byte[] SETTINGS = EtcdPutProtocol.frame(4, 0, 0);
    private static final byte[] PUT = EtcdPutProtocol.join(
            EtcdPutProtocol.frame(EtcdPutProtocol.HEADERS, END_HEADERS, 1, STATUS_200, (byte) 0x5f),
            EtcdPutProtocol.frame(EtcdPutProtocol.DATA, 0, 1, new byte[300]),
            EtcdPutProtocol.frame(EtcdPutProtocol.HEADERS, BOTH, 1, NEW_NAME, (byte) 1, (byte) 's'));
    private static final byte[] REFUSAL = EtcdPutProtocol.frame(EtcdPutProtocol.HEADERS, BOTH, 3, STATUS_200, NEW_NAME);

    @Test
    void httpResponsesAreCountedHoweverTheirBytesAreSplit() throws IOException {
        check(HttpResponseCounter::new, List.of(CREATED, CHUNKED, EMPTY, UNKNOWN, CREATED), "HTTP status 504");
    }

    @Test
    void etcdRepliesAreCountedHoweverTheirBytesAreSplit() throws IOException {
        check(
                GrpcReplyCounter::new,
                List.of(EtcdPutProtocol.join(SETTINGS, PUT), REFUSAL, PUT),
                "etcd has refused a put");
    }

    private static void check(
            Function<ErrorReplyCounter, ProtocolReplyCounter> kind, List<byte[]> replies, String error)
            throws IOException {
        byte[] all = EtcdPutProtocol.join(replies.toArray(byte[][]::new));
        for (int cut = 0; cut <= all.length; cut++) {
            ErrorReplyCounter errors = new ErrorReplyCounter();
            ProtocolReplyCounter counter = kind.apply(errors);
            int before = counter.count(ByteBuffer.wrap(all, 0, cut));
            assertEquals(endedIn(replies, cut), before, "cut at " + cut);
            int after = counter.count(ByteBuffer.wrap(all, cut, all.length - cut));
            assertEquals(replies.size() - before, after, "cut at " + cut);
            assertEquals(1, errors.count());
            assertEquals(error, errors.first());
        }
    }

    private static int endedIn(List<byte[]> replies, int bytes) {
        int ended = 0;
        int end = 0;
        for (byte[] reply : replies) {
            end += reply.length;
            ended += end <= bytes ? 1 : 0;
        }
        return ended;
    }

    @Test
    void httpResponseWithoutContentLengthIsRejected() {
        HttpResponseCounter replies = new HttpResponseCounter(new ErrorReplyCounter());
        assertThrows(IOException.class, () -> replies.count(ByteBuffer.wrap(ascii("HTTP/1.1 200 OK\r\n\r\n"))));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}

package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Encodes writes to the coordination service, in RESP or HTTP. Keys have eight bytes, such as {@code /0000000}, like
 * the keys written to etcd.
 */
final class CoordinatorPutProtocol implements LoadProtocol {
    /** The number of digits in a key, which allows up to 10⁷ keys. */
    static final int DIGITS = 7;

    static final String KEY = "/" + "0".repeat(DIGITS);

    private final LoadRequestTemplate put;
    private final LongSupplier keys;
    private final Function<ErrorReplyCounter, ProtocolReplyCounter> replies;

    private CoordinatorPutProtocol(
            byte[] put, LongSupplier keys, Function<ErrorReplyCounter, ProtocolReplyCounter> replies) {
        this.put = new LoadRequestTemplate(put, DIGITS);
        this.keys = keys;
        this.replies = replies;
    }

    static LoadProtocol resp(int size, LongSupplier keys) {
        return new CoordinatorPutProtocol(
                RespSetGetProtocol.encode("KEY", "PUT", KEY, LoadRequestTemplate.randomLetters(size)),
                keys,
                RespReplyCounter::new);
    }

    static LoadProtocol http(int size, LongSupplier keys) {
        String put =
                "PUT /api/keys" + KEY + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\nContent-Length: "
                        + size + "\r\n\r\n" + LoadRequestTemplate.randomLetters(size);
        return new CoordinatorPutProtocol(put.getBytes(StandardCharsets.US_ASCII), keys, HttpResponseCounter::new);
    }

    @Override
    public int maxRequestBytes() {
        return put.length();
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        put.put(out, keys.getAsLong());
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        return replies.apply(errors);
    }
}

package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Encodes writes to the coordination service, in RESP or HTTP. Keys have eight bytes, such as {@code /0000000}, like
 * the keys written to etcd.
 */
final class Puts implements Language {
    /** The number of digits in a key, which allows up to 10⁷ keys. */
    static final int DIGITS = 7;

    static final String KEY = "/" + "0".repeat(DIGITS);

    private final Template put;
    private final LongSupplier keys;
    private final Function<Errors, Replies> replies;

    private Puts(byte[] put, LongSupplier keys, Function<Errors, Replies> replies) {
        this.put = new Template(put, DIGITS);
        this.keys = keys;
        this.replies = replies;
    }

    static Language resp(int size, LongSupplier keys) {
        return new Puts(Requests.encode("KEY", "PUT", KEY, Template.letters(size)), keys, ReplyCounter::new);
    }

    static Language http(int size, LongSupplier keys) {
        String put =
                "PUT /api/keys" + KEY + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\nContent-Length: "
                        + size + "\r\n\r\n" + Template.letters(size);
        return new Puts(put.getBytes(StandardCharsets.US_ASCII), keys, HttpReplies::new);
    }

    @Override
    public int longest() {
        return put.length();
    }

    @Override
    public void next(ByteBuffer out) {
        put.put(out, keys.getAsLong());
    }

    @Override
    public Replies replies(Errors errors) {
        return replies.apply(errors);
    }
}

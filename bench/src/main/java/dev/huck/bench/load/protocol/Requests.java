package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/** Encodes SET and GET requests in RESP. */
public final class Requests implements Language {
    private static final int DIGITS = 12;

    private final Mix mix;
    private final LongSupplier keys;
    private final Template set;
    private final Template get;
    private boolean turn;

    /**
     * Creates the request templates for an operation mix.
     *
     * @param size the size of a value; each size has its own keys, so that a GET finds a value of the expected size
     * @param keys returns the number of the next key, below 10¹²
     */
    public Requests(Mix mix, int size, LongSupplier keys) {
        this.mix = mix;
        this.keys = keys;
        String key = "key:" + size + ":" + "0".repeat(DIGITS);
        set = new Template(encode("SET", key, Template.letters(size)), DIGITS);
        get = new Template(encode("GET", key), DIGITS);
    }

    @Override
    public int longest() {
        return Math.max(set.length(), get.length());
    }

    @Override
    public void next(ByteBuffer out) {
        turn = !turn;
        boolean isSet = mix == Mix.SET || (mix == Mix.MIXED && turn);
        (isSet ? set : get).put(out, keys.getAsLong());
    }

    @Override
    public Replies replies(Errors errors) {
        return new ReplyCounter(errors);
    }

    /** Encodes a command as clients send it. */
    public static byte[] encode(String... words) {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append('$')
                    .append(word.length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        return request.toString().getBytes(StandardCharsets.US_ASCII);
    }
}

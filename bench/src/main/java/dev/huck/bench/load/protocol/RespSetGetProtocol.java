package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/** Encodes SET and GET requests in RESP. */
public final class RespSetGetProtocol implements LoadProtocol {
    private static final int DIGITS = 12;

    private final LoadOperationMix mix;
    private final LongSupplier keys;
    private final LoadRequestTemplate set;
    private final LoadRequestTemplate get;
    private boolean isSetNext;

    /**
     * Creates the request templates for an operation mix.
     *
     * @param size the size of a value; each size has its own keys, so that a GET finds a value of the expected size
     * @param keys returns the number of the next key, below 10¹²
     */
    public RespSetGetProtocol(LoadOperationMix mix, int size, LongSupplier keys) {
        this.mix = mix;
        this.keys = keys;
        String key = key(size, 0);
        set = new LoadRequestTemplate(encode("SET", key, LoadRequestTemplate.randomLetters(size)), DIGITS);
        get = new LoadRequestTemplate(encode("GET", key), DIGITS);
    }

    @Override
    public int maxRequestBytes() {
        return Math.max(set.length(), get.length());
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        isSetNext = !isSetNext;
        boolean isSet = mix == LoadOperationMix.SET || (mix == LoadOperationMix.MIXED && isSetNext);
        (isSet ? set : get).put(out, keys.getAsLong());
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        return new RespReplyCounter(errors);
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

    /** Returns the key with a number, for values of a size. */
    public static String key(int size, long number) {
        String digits = Long.toString(number);
        return "key:" + size + ":" + "0".repeat(DIGITS - digits.length()) + digits;
    }
}

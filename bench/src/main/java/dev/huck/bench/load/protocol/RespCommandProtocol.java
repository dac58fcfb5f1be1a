package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/** Encodes one RESP command again and again, with another key number each time. */
public final class RespCommandProtocol implements LoadProtocol {
    static final int DIGITS = 12;
    /** The placeholder for the key number, which must occur once in a command. */
    public static final String NUMBER = "0".repeat(DIGITS);

    private static final int SCORE_DIGITS = 6;
    private static final int SCORES = 1_000_000;

    private final LoadRequestTemplate request;
    private final LongSupplier numbers;

    private RespCommandProtocol(LoadRequestTemplate request, LongSupplier numbers) {
        this.request = request;
        this.numbers = numbers;
    }

    /** Returns a protocol for a command in which one word contains {@link #NUMBER}. */
    public static LoadProtocol of(LongSupplier keys, String... words) {
        return new RespCommandProtocol(new LoadRequestTemplate(RespSetGetProtocol.encode(words), DIGITS), keys);
    }

    /** Returns a protocol that gives members of one sorted set random scores. */
    static LoadProtocol zadd(String key, LongSupplier members) {
        byte[] encoded = RespSetGetProtocol.encode("ZADD", key, "0".repeat(SCORE_DIGITS), "member:" + NUMBER);
        // Both templates write into the same array.
        LoadRequestTemplate score = new LoadRequestTemplate(encoded, SCORE_DIGITS);
        SplittableRandom random = new SplittableRandom();
        return new RespCommandProtocol(new LoadRequestTemplate(encoded, DIGITS), () -> {
            score.setNumber(random.nextInt(SCORES));
            return members.getAsLong();
        });
    }

    @Override
    public int maxRequestBytes() {
        return request.length();
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        request.put(out, numbers.getAsLong());
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        return new RespReplyCounter(errors);
    }
}

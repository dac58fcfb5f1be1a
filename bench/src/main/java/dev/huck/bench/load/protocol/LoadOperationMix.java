package dev.huck.bench.load.protocol;

import java.util.function.LongSupplier;

/** The kinds of operation that a load sends. */
public enum LoadOperationMix {
    SET,
    GET,
    /** Alternates between SET and GET. */
    MIXED,
    /** SET, with {@code WAITAOF} after each pipeline. */
    SET_WAITAOF,
    /** Sets fields of one hash. Each value size has its own hash, sorted set and stream. */
    HSET,
    /** Gives members of one sorted set random scores. */
    ZADD,
    /** Appends to one stream. */
    XADD,
    /** Runs {@link #RATE_LIMITER_SCRIPT} with {@code EVAL}. */
    RATE_LIMITER,
    /** {@code KEY PUT} of the coordination service. */
    KEY_PUT,
    /** A put to the coordination service over HTTP. */
    HTTP_PUT,
    /** A put to etcd over gRPC. */
    ETCD_PUT;

    /** A script that counts calls of a key for a number of seconds, and compares the count with a limit. */
    public static final String RATE_LIMITER_SCRIPT = """
            local count = redis.call('INCR', KEYS[1])
            if count == 1 then redis.call('EXPIRE', KEYS[1], ARGV[1]) end
            return count <= tonumber(ARGV[2]) and 1 or 0""";

    /**
     * Creates the protocol that encodes these operations.
     *
     * @param size the size of a value, in bytes
     * @param pipeline the number of operations that a connection sends at once
     * @param keys returns the number of the next key
     */
    public LoadProtocol protocol(int size, int pipeline, LongSupplier keys) {
        String number = RespCommandProtocol.NUMBER;
        String value = LoadRequestTemplate.randomLetters(size);
        return switch (this) {
            case SET, GET, MIXED -> new RespSetGetProtocol(this, size, keys);
            case SET_WAITAOF -> new WaitAofProtocol(new RespSetGetProtocol(SET, size, keys), pipeline);
            case HSET -> RespCommandProtocol.of(keys, "HSET", "hash:" + size, "field:" + number, value);
            case ZADD -> RespCommandProtocol.zadd("zset:" + size, keys);
            case XADD -> RespCommandProtocol.of(keys, "XADD", "stream:" + size, "*", "id", number, "data", value);
            case RATE_LIMITER ->
                RespCommandProtocol.of(keys, "EVAL", RATE_LIMITER_SCRIPT, "1", "limit:" + number, "60", "100");
            case KEY_PUT -> CoordinatorPutProtocol.resp(size, keys);
            case HTTP_PUT -> CoordinatorPutProtocol.http(size, keys);
            case ETCD_PUT -> new EtcdPutProtocol(size, keys);
        };
    }

    /**
     * Whether several simulated clients share a connection, each waiting only for its own reply. Otherwise a connection
     * sends a full pipeline and waits for all replies.
     */
    public boolean isShared() {
        return this == KEY_PUT || this == HTTP_PUT || this == ETCD_PUT;
    }
}

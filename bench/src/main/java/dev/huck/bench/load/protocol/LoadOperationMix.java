package dev.huck.bench.load.protocol;

import java.util.function.LongSupplier;

/** The kinds of operation that a load sends. */
public enum LoadOperationMix {
    SET,
    GET,
    /** Alternates between SET and GET. */
    MIXED,
    /** {@code KEY PUT} of the coordination service. */
    KEY_PUT,
    /** A put to the coordination service over HTTP. */
    HTTP_PUT,
    /** A put to etcd over gRPC. */
    ETCD_PUT;

    /**
     * Creates the protocol that encodes these operations.
     *
     * @param size the size of a value, in bytes
     * @param keys returns the number of the next key
     */
    public LoadProtocol protocol(int size, LongSupplier keys) {
        return switch (this) {
            case SET, GET, MIXED -> new RespSetGetProtocol(this, size, keys);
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

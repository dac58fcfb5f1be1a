package dev.huck.raft.api.spi;

import dev.huck.raft.api.Options;
import java.io.IOException;

/** Opens transports of one type. Found with {@link java.util.ServiceLoader}. */
public interface TransportProvider {

    /**
     * The name for {@link Options#transport}.
     *
     * @return the name, in lower case
     */
    String name();

    /**
     * Creates a transport and binds its port.
     *
     * @param options address and limits
     * @return the transport, not yet {@linkplain Transport#start started}
     * @throws IOException if the port can't be bound; the message names the address and the reason
     */
    Transport open(Options options) throws IOException;
}

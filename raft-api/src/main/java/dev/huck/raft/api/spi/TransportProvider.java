package dev.huck.raft.api.spi;

import dev.huck.raft.api.Options;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Opens transports of one type. Found with {@link java.util.ServiceLoader}. */
public interface TransportProvider {

    /**
     * The name for {@link Options#transport} and {@code --transport}.
     *
     * @return the name, in lower case
     */
    String name();

    /**
     * Declares the security options that the transports honour. Every provider should override this method. A node
     * refuses to start with any other security option, and refuses to create users without {@link
     * SecurityOption#PASSWORD}.
     *
     * <p>A transport that declares nothing, as by default, counts as honouring none.
     *
     * @return the options; empty by default
     */
    default Optional<Set<SecurityOption>> securityOptions() {
        return Optional.empty();
    }

    /**
     * Creates a transport and binds its port. The transport listens only at the host of {@link Options#address}. The
     * engine has checked that this host is a loopback address, unless the options authenticate clients and peers or are
     * {@linkplain Options#insecure insecure}. The engine has also
     * completed a port without a host to {@code 127.0.0.1:port}.
     *
     * @param options address, limits and security options
     * @return the transport, not yet {@linkplain Transport#start started}
     * @throws IOException if the port can't be bound; the message names the address and the reason
     */
    Transport open(Options options) throws IOException;
}

package dev.huck.raft.api.spi;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The cryptography that a transport needs for {@link SecurityOption#PEER_SECRET} and {@link SecurityOption#TLS}. A
 * transport may also use its own. Thread-safe.
 */
public interface TransportSecurity {
    /** Implemented by Huck, and found by {@link java.util.ServiceLoader}. */
    interface Factory {
        /** See {@link TransportSecurity#of}. */
        TransportSecurity create(Options options);
    }

    /**
     * Reads the TLS files and derives keys from the peer secret, which takes a fraction of a second.
     *
     * @param options the options that {@link TransportProvider#open} has received
     * @return the object for all connections of one transport
     * @throws HuckException.StartFailed if a TLS file can't be used; the message says why
     */
    static TransportSecurity of(Options options) {
        return Providers.all(Factory.class).stream()
                .findFirst()
                .orElseThrow(() -> new HuckException.StartFailed("ERR add the dependency dev.huck:huck-common", null))
                .create(options);
    }

    /**
     * Proves the peer secret on a new connection between nodes, and checks the other node's proof. Both nodes call this
     * method before the first frame, also if they have no secret. It blocks, so give the connection a timeout.
     *
     * <p>A recorded exchange is of no use on another connection. But only TLS keeps someone between the nodes from
     * passing the exchange on, and then taking over the connection.
     *
     * @param in the bytes from the other node; no more are read than belong to the exchange
     * @param out the bytes to the other node
     * @param isConnecting whether this node has opened the connection
     * @throws IOException if the other node lacks the secret or the connection fails; close the connection then
     */
    void authenticatePeer(InputStream in, OutputStream out, boolean isConnecting) throws IOException;

    /**
     * Computes a proof of the peer secret, for a transport that can't block in {@link #authenticatePeer}.
     *
     * @param transcript has the prover's role, and random bytes that the verifier has chosen for this connection
     * @return 64 bytes, which are zero without a secret
     */
    byte[] proof(byte[] transcript);

    /**
     * Checks another node's {@link #proof}.
     *
     * @param transcript what the other node has proved
     * @param proof the other node's proof
     * @return true if both nodes know a common secret, or if this node requires none
     */
    boolean acceptsProof(byte[] transcript, byte[] proof);

    /**
     * Returns a context that presents the node's certificate and trusts its authorities. Call this method for each
     * connection: it reads the files, so that a renewed certificate is used. While the files are unusable, it logs that
     * once and returns the previous context. If {@link Options#tlsContext} is set, it returns that context.
     *
     * <p>The transport still has to ask for the other side's certificate when it accepts a connection, to require one
     * from a peer, and to have the host name checked when it connects.
     *
     * @return empty if the node does not use TLS
     */
    Optional<SSLContext> tls();
}

package dev.huck.common;

import java.util.List;

/**
 * What two nodes prove to each other before the first frame of a link. Each method gets the handshake's transcript, which has
 * random bytes and the addresses of both nodes, so that a proof is of no use on another connection. Thread-safe; no method blocks.
 */
public interface PeerCredential {

    /**
     * Returns the proofs of the node that has opened the connection.
     *
     * @param peer the address to which this node has connected
     */
    List<byte[]> prove(String peer, byte[] transcript);

    /**
     * Checks the connecting node's proofs, and returns the accepting node's own proofs.
     *
     * @param peer the address that the connecting node advertises
     */
    List<byte[]> admit(InboundLink link, String peer, List<byte[]> proofs, byte[] transcript) throws Refusal;

    /**
     * Checks the accepting node's proofs.
     *
     * @param peer the address to which this node has connected
     */
    void confirm(String peer, List<byte[]> proofs, byte[] transcript) throws Refusal;

    /** A connection that another node has opened. */
    interface InboundLink {
        String host();

        boolean isOpen();

        void close();
    }

    /** Says why the other node is not admitted. That node receives the message, so it must reveal nothing secret. */
    final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        public Refusal(String why) {
            super(why, null, false, false);
        }

        public String why() {
            return String.valueOf(getMessage());
        }
    }
}

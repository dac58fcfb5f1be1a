package dev.huck.common;

/**
 * The credential of nodes that have neither a peer secret nor certificates: the password of an administrator. The engine
 * provides it, because the passwords change with the log, and the members decide whether a link may do without a proof.
 */
public interface PeerPasswords extends PeerCredential {

    /** Whether a new link should first be tried with a proof. */
    boolean wantsProof();

    boolean mayConnectWithoutProof();

    /** Records that this node has opened a link without a proof. */
    void connectedWithoutProof(String peer);

    /** Admits a link that brings no proof. The link is closed when a proof becomes required. */
    void admitWithoutProof(InboundLink link) throws Refusal;

    /** Marks a provider whose transports implement {@link Carrier}. */
    interface CarrierProvider {}

    /** A transport whose handshake can carry the proofs. */
    interface Carrier {
        /** Called before the transport is started. */
        void use(PeerPasswords passwords);

        /** Connects to a peer only for a handshake, so that the two nodes learn what the other can prove. */
        void handshake(String peer);
    }
}

/**
 * Links to and from other nodes: prioritized frames, authentication, and finding a peer's current address.
 *
 * <p>The greeting starts with the byte 0xF5, which starts no text. Frames have a length prefix, and the engine adds the
 * checksum. A frame for another node is not acknowledged, so a link to the wrong node closes. So does a link whose last
 * frame was damaged.
 *
 * <p>A link's event loop connects, and writes whatever is long, has to wait, or does not fit into the socket. With TLS,
 * the I/O threads write every frame. The link for entries is written in small chunks, so that entries can overtake a
 * snapshot. Groups that are catching up can't use up the default group's limit. Names are resolved through Java,
 * because querying DNS servers directly would ignore the hosts file.
 *
 * <p>To prove the secret, each side sends a {@code PeerHello}. The connecting node then sends an HMAC of both messages
 * and its role, and the accepting node does the same. With TLS, the HMAC also covers the accepting node's certificate.
 * Frames are not sealed; TLS does that. While a secret is being introduced, a failed link is retried without the proof.
 * A refusal is sent as a line of text, for the other node's log.
 */
package dev.huck.transport.redcon.peer;

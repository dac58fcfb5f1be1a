package dev.huck.transport.redcon.peer;

/**
 * The side of the handshake that computes a proof. The role is part of the proof, so that an attacker can't reflect a
 * node's own proof back to it.
 */
enum HandshakeRole {
    CONNECTS,
    ACCEPTS
}

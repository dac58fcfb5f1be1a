package dev.huck.raft.core.server.divergence;

import dev.huck.raft.core.model.message.DigestMessage;
import dev.huck.raft.core.replica.peer.PeerMessenger;

/** Sends digests as real frames. */
record PeerDigestChannel(PeerMessenger peers) implements StateDigestChannel {
    @Override
    public long self() {
        return peers.self();
    }

    @Override
    public String addressOf(long member) {
        return peers.addressOf(member);
    }

    @Override
    public void send(String address, long member, DigestMessage message) {
        peers.send(address, member, message);
    }
}

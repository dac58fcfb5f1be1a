package dev.huck.runtime.comparison;

import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.message.DigestMessage;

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

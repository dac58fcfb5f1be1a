package dev.huck.runtime.user;

import java.util.Comparator;
import java.util.stream.Stream;

/** What a node shows of a password, from the weakest proof to the strongest. Handshakes contain the constants' positions. */
enum PeerProof {
    NONE,
    /** The password's hash, which is all that a node has if only {@code ACL SETUSER} has set the password. Backups have it too. */
    HASH,
    /** The password itself. */
    PASSWORD;

    static PeerProof strongest(Stream<PeerProof> proofs) {
        return proofs.max(Comparator.naturalOrder()).orElse(NONE);
    }

    boolean isBelow(PeerProof other) {
        return compareTo(other) < 0;
    }

    PeerProof atMost(PeerProof limit) {
        return limit.isBelow(this) ? limit : this;
    }
}

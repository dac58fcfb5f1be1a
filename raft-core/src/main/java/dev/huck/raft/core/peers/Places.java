package dev.huck.raft.core.peers;

import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.message.RollCall;
import dev.huck.raft.core.storage.Incarnation;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects copies of a running member's data directory by their address. Such a copy has the member's newest
 * incarnation, or a newer one, and differs from the original only in its address. So messages from a member's new
 * address are ignored at first, and the old address is probed; if the member answers there, the node at the new address
 * is a copy. Runs only on the event-loop thread, unless stated otherwise.
 */
public final class Places {
    private final LongSupplier clock;
    private final Peers peers;
    private final Map<Long, String> known = new ConcurrentHashMap<>();
    private final Map<Long, Claim> claims = new HashMap<>();
    /** The last request id. The ids are negative, because {@code MemberStatusPoller} uses the positive ones. */
    private long lastCall;

    /**
     * An unconfirmed claim that a member has moved to a new address.
     *
     * @param where the address from which the claim was sent
     * @param there the member's previous address, which is probed
     * @param since when the previous address was first probed
     */
    record Claim(long store, Incarnation incarnation, String where, String there, long since, long call) {}

    /**
     * @param random seeds the request ids, so that late answers to an earlier start of this node are ignored
     */
    public Places(LongSupplier clock, Peers peers, long random) {
        this.clock = clock;
        this.peers = peers;
        this.lastCall = -(random >>> 2);
    }

    /** Whether a member is known to run at an address. Thread-safe. */
    boolean isAt(long store, String address) {
        return address.equals(known.get(store));
    }

    /**
     * Whether to accept messages of a member from an address. A refused member retransmits its messages, and may be
     * accepted later.
     *
     * @param claimed the incarnation that the sender claims
     */
    boolean admits(long store, Incarnation claimed, String address, Configuration configuration) {
        Member member = configuration.member(store);
        String there = known.getOrDefault(store, member == null ? address : member.address());
        Claim claim = claims.get(store);
        if (claim == null || !claim.where.equals(address) || !claim.incarnation.equals(claimed)) {
            claim = new Claim(store, claimed, address, there, clock.getAsLong(), --lastCall);
        }
        long patience = configuration.settings().electionMinNanos();
        if (there.equals(address) || clock.getAsLong() - claim.since >= patience) {
            claims.remove(store);
            known.put(store, address);
            return true;
        }
        claims.put(store, claim);
        peers.send(there, 0, new RollCall.Question(claim.call));
        return false;
    }

    /**
     * Checks whether a status answer shows that a member still runs at its old address.
     *
     * @return the claim of the copy that poses as this member from another address; null if there is none
     */
    @Nullable
    Claim refuted(RollCall.Answer answer, String sender) {
        Iterator<Claim> all = claims.values().iterator();
        while (all.hasNext()) {
            Claim claim = all.next();
            if (claim.call == answer.call() && claim.store == answer.storeId() && claim.there.equals(sender)) {
                all.remove();
                return claim;
            }
        }
        return null;
    }

    /** Forgets the addresses and claims of nodes that are not in the new configuration. */
    public void configuration(Configuration newest) {
        known.keySet().removeIf(store -> newest.member(store) == null);
        claims.keySet().removeIf(store -> newest.member(store) == null);
    }
}

package dev.huck.raft.core.replica.peer;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.message.MemberStatusMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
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
public final class DuplicateNodeDetector {
    private final LongSupplier clock;
    private final PeerMessenger peers;
    private final Map<Long, String> knownAddresses = new ConcurrentHashMap<>();
    private final Map<Long, AddressClaim> claims = new HashMap<>();
    /** The last request id. The ids are negative, because {@code MemberStatusPoller} uses the positive ones. */
    private long lastCallId;

    /**
     * An unconfirmed claim that a member has moved to a new address.
     *
     * @param newAddress the address from which the claim was sent
     * @param oldAddress the member's previous address, which is probed
     * @param since when the previous address was first probed
     */
    record AddressClaim(
            long store,
            DataDirectoryIncarnation incarnation,
            String newAddress,
            String oldAddress,
            long since,
            long call) {}

    /**
     * @param random seeds the request ids, so that late answers to an earlier start of this node are ignored
     */
    public DuplicateNodeDetector(LongSupplier clock, PeerMessenger peers, long random) {
        this.clock = clock;
        this.peers = peers;
        this.lastCallId = -(random >>> 2);
    }

    /** Whether a member is known to run at an address. Thread-safe. */
    boolean isAt(long store, String address) {
        return address.equals(knownAddresses.get(store));
    }

    /**
     * Whether to accept messages of a member from an address. A refused member retransmits its messages, and may be
     * accepted later.
     *
     * @param claimed the incarnation that the sender claims
     */
    boolean admits(long store, DataDirectoryIncarnation claimed, String address, Configuration configuration) {
        Member member = configuration.member(store);
        String oldAddress = knownAddresses.getOrDefault(store, member == null ? address : member.address());
        AddressClaim claim = claims.get(store);
        if (claim == null || !claim.newAddress.equals(address) || !claim.incarnation.equals(claimed)) {
            claim = new AddressClaim(store, claimed, address, oldAddress, clock.getAsLong(), --lastCallId);
        }
        long timeoutNanos = configuration.settings().electionMinNanos();
        if (oldAddress.equals(address) || clock.getAsLong() - claim.since >= timeoutNanos) {
            claims.remove(store);
            knownAddresses.put(store, address);
            return true;
        }
        claims.put(store, claim);
        peers.send(oldAddress, 0, new MemberStatusMessage.StatusRequest(claim.call));
        return false;
    }

    /**
     * Checks whether a status answer shows that a member still runs at its old address.
     *
     * @return the claim of the copy that poses as this member from another address; null if there is none
     */
    @Nullable
    AddressClaim findDuplicate(MemberStatusMessage.StatusReply answer, String sender) {
        Iterator<AddressClaim> all = claims.values().iterator();
        while (all.hasNext()) {
            AddressClaim claim = all.next();
            CoverageMark.DUPLICATE_CHECK_IGNORES_OTHER_REPLY.reachIf(
                    claim.call != answer.call() && claim.store == answer.storeId());
            if (claim.call == answer.call() && claim.store == answer.storeId() && claim.oldAddress.equals(sender)) {
                all.remove();
                return claim;
            }
        }
        return null;
    }

    /** Forgets the addresses and claims of nodes that are not in the new configuration. */
    public void setConfiguration(Configuration newest) {
        knownAddresses.keySet().removeIf(store -> newest.member(store) == null);
        claims.keySet().removeIf(store -> newest.member(store) == null);
    }
}

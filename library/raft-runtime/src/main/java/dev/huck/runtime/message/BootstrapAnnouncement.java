package dev.huck.runtime.message;

import dev.huck.runtime.cluster.Member;
import java.util.List;

/**
 * The message with which nodes that discover each other exchange their bootstrap state, so that nodes without a cluster
 * can create one together. It is handled outside the consensus core.
 *
 * @param asks whether the receiver is to reply with its own announcement
 * @param name the name under which the sender discovers other nodes; empty for none
 * @param expect the number of nodes with which the sender bootstraps a cluster; 0 if it does not bootstrap one
 * @param member the sender's description of itself
 * @param promisedTo store id of the node whose new cluster the sender has promised to join; 0 for none
 * @param known host:port of the other nodes that the sender has discovered, as the receiver may know fewer
 */
public record BootstrapAnnouncement(
        boolean asks, String name, int expect, Member member, long promisedTo, List<String> known)
        implements PeerMessage {

    /** Makes an immutable copy of the list of addresses. */
    public BootstrapAnnouncement {
        known = List.copyOf(known);
    }

    @Override
    public void handle(Handler handler) {
        handler.on(this);
    }
}

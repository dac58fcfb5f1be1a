package dev.huck.raft.core.replica.wire;

import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.storage.DataDirectoryIncarnation;

/**
 * A message between nodes, with the header fields that are needed to deliver it and to reject messages that are not
 * meant for this cluster or node.
 *
 * @param clusterId the sender's cluster; 0 while it belongs to none
 * @param groupId the consensus group within the nodes
 * @param receiver store id of the node that it is meant for; 0 for whichever node listens at the address
 * @param senderAddress host:port at which the sender can be reached
 * @param incarnation of the sender's directory
 * @param heard the run id of the receiver's incarnation that the sender has on record; 0 for none
 */
public record PeerEnvelope(
        long clusterId,
        long groupId,
        long receiver,
        String senderAddress,
        DataDirectoryIncarnation incarnation,
        long heard,
        PeerMessage message) {}

package dev.huck.raft.core.replica.peer;

import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.replica.wire.MalformedFrameException;
import dev.huck.raft.core.replica.wire.PeerCodec;
import dev.huck.raft.core.replica.wire.PeerEnvelope;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.message.ForwardingMessage;
import dev.huck.runtime.message.PeerMessage;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.TransportMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends and receives peer messages. Knows the nodes' addresses, encodes outgoing messages as frames, decodes incoming
 * frames, and refuses those meant for another node or cluster.
 */
public final class PeerMessenger {

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final NodeMetrics metrics;
    private final long self;
    private final DataDirectoryIncarnation incarnation;
    private final String address;
    private final Transport transport;
    /** The newest protocol version that this node supports, or is limited to. */
    private volatile int protocolMax = Member.SupportedVersions.OLDEST_PROTOCOL;

    /** Returns the recorded run id of a store; 0 for none. */
    private volatile LongUnaryOperator heard = store -> 0;

    private Supplier<? extends Collection<String>> found = List::of;
    private volatile Consumer<String> onForeignClusterMessage = sender -> {};
    private final SenderAddressCache senderAddresses = new SenderAddressCache();
    private final Map<String, String> refused = new ConcurrentHashMap<>();
    private volatile Configuration configuration = Configuration.EMPTY;
    private volatile long clusterId;
    private volatile long groupId;

    public PeerMessenger(
            long self,
            DataDirectoryIncarnation incarnation,
            String address,
            Transport transport,
            long clusterId,
            NodeMetrics metrics) {
        this.metrics = metrics;
        this.self = self;
        this.incarnation = incarnation;
        this.address = address;
        this.transport = transport;
        this.clusterId = clusterId;
    }

    public long self() {
        return self;
    }

    /** Sets the id of a group other than the default group; call before sending. */
    public void setGroupId(long id) {
        groupId = id;
    }

    /** Sets the newest protocol version to use; call before sending. */
    public void setProtocolMax(int newest) {
        protocolMax = newest;
    }

    /** Sets the lookup of the receiver's recorded run id; call before sending. */
    public void setRunIdLookup(LongUnaryOperator runOf) {
        heard = runOf;
    }

    /**
     * Sets the listener that receives the sender's address when a message for a member of another cluster arrives here.
     * The listener runs on the transport's thread.
     */
    public void onForeignClusterMessage(Consumer<String> listener) {
        onForeignClusterMessage = listener;
    }

    public void setConfiguration(Configuration newest) {
        configuration = newest;
        senderAddresses.setConfiguration(newest);
    }

    public long clusterId() {
        return clusterId;
    }

    /** Sets the id of this node's cluster. A new node adopts the first cluster that addresses it by its store id. */
    public void setClusterId(long cluster) {
        clusterId = cluster;
    }

    /** Sets the supplier of the host:port of members found by discovery; call before creating contact points. */
    public void setDiscoveredMembers(Supplier<? extends Collection<String>> members) {
        found = members;
    }

    /**
     * Returns the contact points for joining a cluster, given a comma-separated list of host:port, which may be empty.
     */
    public ClusterContactAddresses contacts(String addresses, EventThread thread) {
        return new ClusterContactAddresses(addresses, transport::places, () -> found.get(), thread);
    }

    /** The address of a member, or of another node heard from; null if unknown. */
    @Nullable
    public String addressOf(long storeId) {
        Member member = configuration.member(storeId);
        return member != null ? member.address() : senderAddresses.get(storeId);
    }

    /** Names stores for an operator, by their addresses where those are known. */
    public String describe(Collection<Long> stores) {
        return stores.stream()
                .map(store -> Objects.requireNonNullElse(addressOf(store), "store " + Long.toHexString(store)))
                .collect(Collectors.joining(", "));
    }

    /**
     * Sends a message to a member at its configured address, and also at the address it last sent from, if that
     * differs. A member that has moved can't be reached at the old address, and without that member there may be no
     * quorum to record the new address.
     */
    public void send(RaftMessage message) {
        send(message.to(), message);
    }

    /** Sends any peer message to a member, at its configured address and at the address it last sent from. */
    public void send(long store, PeerMessage message) {
        Member member = configuration.member(store);
        String known = member == null ? null : member.address();
        String heard = senderAddresses.get(store);
        if (known != null) {
            send(known, store, message);
        }
        if (heard != null && !heard.equals(known)) {
            CoverageMark.REPLIES_FOLLOW_MOVED_MEMBER.reachIf(
                    known != null && message instanceof ForwardingMessage.ReplyBatch);
            send(heard, store, message);
        }
    }

    /** Records the address that a member has announced, as the one in the configuration may be outdated. */
    public void recordAddress(Member member) {
        senderAddresses.put(member.storeId(), member.address());
    }

    /** The address from which a node last sent or announced itself, or this node's own address; null if unknown. */
    public @Nullable String lastKnownAddressOf(long storeId) {
        return storeId == self ? address : senderAddresses.get(storeId);
    }

    /** The store ids of all nodes heard from. */
    public Set<Long> knownStoreIds() {
        return senderAddresses.stores();
    }

    /** Sends a message to an address. The receiver is a store id, or 0 for whichever node runs there. */
    public void send(String to, long receiver, PeerMessage message) {
        List<ByteBuffer> frame = PeerCodec.encodeInParts(new PeerEnvelope(
                clusterId, groupId, receiver, address, incarnation, heard.applyAsLong(receiver), message));
        metrics.add(MessageCounterNames.of(message.getClass()).sent(), 1);
        for (ByteBuffer part : frame) {
            metrics.add("peer_bytes_sent", part.remaining());
        }
        if (frame.size() == 1) {
            transport.send(to, lane(message), frame.get(0).array());
        } else {
            transport.send(to, lane(message), frame);
        }
    }

    private static Lane lane(PeerMessage message) {
        if (message instanceof RaftMessage.Append append && !append.entries().isEmpty()) {
            return Lane.APPEND;
        }
        if (message instanceof RaftMessage.FetchEntriesReply fetched
                && !fetched.entries().isEmpty()) {
            return Lane.APPEND;
        }
        if (message instanceof ForwardingMessage) {
            return Lane.APPEND; // All forwarding messages use one lane, so that they are rarely reordered.
        }
        if (message instanceof TransportMessage.TransportReply) {
            return Lane.SNAPSHOT; // A list of clients may have megabytes, and must not delay heartbeats or entries.
        }
        return message instanceof RaftMessage.InstallSnapshot ? Lane.SNAPSHOT : Lane.CONTROL;
    }

    /**
     * Decodes a frame on the transport's thread, and passes the message on if it is meant for this node.
     *
     * @param onSender receives the sender's address, if the frame is for this node
     * @return false if the transport should close the link, because the frame is damaged, or meant for another node or cluster
     */
    public boolean received(byte[] frame, Consumer<String> onSender, BiConsumer<PeerEnvelope, PeerMessage> sink) {
        PeerEnvelope envelope;
        try {
            envelope = PeerCodec.decode(frame, protocolMax);
        } catch (MalformedFrameException e) {
            refuse("?", "an invalid frame: " + e.getMessage());
            // After damage the link may have lost the bounds of its frames, which only a new connection restores.
            return frame.length >= Integer.BYTES && Checksums.hasValidTrailer(frame);
        }
        if (envelope.senderAddress().length() > Member.MAX_ADDRESS_LENGTH) {
            refuse("?", "a sender's address of more than " + Member.MAX_ADDRESS_LENGTH + " characters");
            return true;
        }
        if (envelope.groupId() != groupId) {
            refuse(envelope.senderAddress(), "group " + envelope.groupId() + ", which does not exist here");
            return true;
        }
        Long from = sender(envelope.message());
        if (from != null) {
            if (isFromOldRelease(from, frame, envelope.message())) {
                refuse(
                        envelope.senderAddress(),
                        "messages of a node from before Huck 1.0, or held below protocol 6: stop all nodes before you"
                                + " upgrade them, or upgrade the cluster to 1.0.0 first");
                return true;
            }
            if (envelope.receiver() != self) {
                CoverageMark.MESSAGE_FOR_OTHER_STORE.reach();
                refuse(
                        envelope.senderAddress(),
                        "a message to store " + Long.toHexString(envelope.receiver()) + ", but this directory is store "
                                + Long.toHexString(self) + " (it was emptied, or moved to another address)");
                if (envelope.receiver() != 0 && envelope.clusterId() != 0 && envelope.clusterId() != clusterId) {
                    onForeignClusterMessage.accept(envelope.senderAddress());
                }
                // This node may have taken the receiver's address. The link then carries this node's messages, too.
                return envelope.clusterId() == clusterId && isOwnAddressOutdated();
            }
            if (clusterId != 0 && envelope.clusterId() != clusterId) {
                refuse(
                        envelope.senderAddress(),
                        "cluster " + Long.toHexString(envelope.clusterId()) + ", but this node belongs to cluster "
                                + Long.toHexString(clusterId));
                return false;
            }
            senderAddresses.put(from, envelope.senderAddress());
        }
        onSender.accept(envelope.senderAddress());
        metrics.add(MessageCounterNames.of(envelope.message().getClass()).received(), 1);
        metrics.add("peer_bytes_received", frame.length);
        sink.accept(envelope, envelope.message());
        return true;
    }

    private boolean isOwnAddressOutdated() {
        Member own = configuration.member(self);
        return own != null && !own.address().equals(address);
    }

    /**
     * Returns the sender's store id if the message is addressed to a particular store; null if it is meant for any node
     * at the address.
     */
    @Nullable
    private static Long sender(PeerMessage message) {
        if (message instanceof RaftMessage consensus) {
            return consensus.from();
        }
        return message instanceof ForwardingMessage forwarding ? forwarding.from() : null;
    }

    private boolean isFromOldRelease(long from, byte[] frame, PeerMessage message) {
        Member member = PeerCodec.hasOldForm(frame, message) ? configuration.member(from) : null;
        return member != null && member.versions().protocolMax() < Member.SupportedVersions.OLDEST_PROTOCOL;
    }

    /** Logs a refusal once for each sender and reason. */
    private void refuse(String sender, String reason) {
        if (refused.size() < 1000 && !reason.equals(refused.put(sender, reason))) {
            LOG.warn("refused from {}: {}", sender, reason);
        }
    }
}

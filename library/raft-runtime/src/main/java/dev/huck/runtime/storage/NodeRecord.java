package dev.huck.runtime.storage;

import dev.huck.raft.api.Durability;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A node's persistent identity and state, as stored in the node file.
 *
 * @param clusterId the cluster it belongs to; 0 for none yet
 * @param nodeId the node's human-readable name
 * @param storeId random id of the directory, which identifies the member; never 0
 * @param address its last advertised host:port
 * @param incarnation the current incarnation of this directory
 * @param heard whether another member has recorded this incarnation: only then does the next start begin a new one
 * @param founded whether the log has ever held an entry, so that an empty log means data loss
 * @param clean whether the last run ended with a synced shutdown; false while running
 * @param loss why the node may have lost acknowledged entries, until it has caught up
 * @param trusted after a failed write or sync of the log, the last entry known to be on disk, even if the operating
 *     system returns later entries; {@link #NOTHING} if unknown, {@link #ALL} if no write has failed
 * @param bootId the id of the operating system boot during which no acknowledged entry was lost; empty if unknown
 * @param lastDurability the durability of its last run
 * @param seen the newest known incarnation of each other node, by store id
 */
public record NodeRecord(
        long clusterId,
        String nodeId,
        long storeId,
        String address,
        HardState hardState,
        DataDirectoryIncarnation incarnation,
        boolean heard,
        boolean founded,
        boolean clean,
        DataLossCause loss,
        long trusted,
        String bootId,
        Durability lastDurability,
        Map<Long, DataDirectoryIncarnation> seen) {

    /** The value of {@code trusted} when no write or sync of the log has failed. */
    public static final long ALL = Long.MAX_VALUE;

    /**
     * The value of {@code trusted} when a sync failed and it is unknown which entries it covered: no entry is known to
     * be on disk.
     */
    public static final long NOTHING = -1;

    /** The maximum length of a text field in UTF-8 bytes; three such fields fit into a slot of {@link NodeFile}. */
    public static final int MAX_TEXT = 1024;

    /**
     * The maximum number of other nodes whose incarnations are recorded; they fit into a slot of {@link NodeFile}
     * beside the text fields.
     */
    public static final int MAX_SEEN = 32;

    /** Checks that the store id is set and that the fields fit into a slot of the node file. */
    public NodeRecord {
        if (storeId == 0) {
            throw new IllegalArgumentException("a store id is never 0");
        }
        checkFits("node id", nodeId);
        checkFits("address", address);
        checkFits("boot id", bootId);
        if (seen.size() > MAX_SEEN) {
            throw new IllegalArgumentException("more than " + MAX_SEEN + " stores");
        }
        seen = Map.copyOf(seen);
    }

    /** Returns the record of a new node: one that has no entries, has lost nothing, and has not voted in its term. */
    public static NodeRecord create(
            long clusterId,
            String nodeId,
            long storeId,
            String address,
            long term,
            String bootId,
            Durability durability) {
        return new NodeRecord(
                clusterId,
                nodeId,
                storeId,
                address,
                new HardState(term, 0),
                DataDirectoryIncarnation.NONE,
                true, // A new node has no earlier incarnation that a peer would have to acknowledge.
                false,
                true,
                DataLossCause.NONE,
                ALL,
                bootId,
                durability,
                Map.of());
    }

    private static void checkFits(String what, String text) {
        int length = text.getBytes(StandardCharsets.UTF_8).length;
        if (length > MAX_TEXT) {
            throw new IllegalArgumentException(
                    "the " + what + " takes " + length + " bytes; at most " + MAX_TEXT + " are allowed");
        }
    }

    /** Returns a copy with another term and vote. */
    public NodeRecord withHardState(HardState value) {
        return with(draft -> draft.hardState = value);
    }

    /** Returns a copy with another cluster id. */
    public NodeRecord withCluster(long value) {
        return with(draft -> draft.clusterId = value);
    }

    /**
     * Returns a copy with another advertised address.
     *
     * @param value host:port
     */
    public NodeRecord withAddress(String value) {
        return with(draft -> draft.address = value);
    }

    /** Returns a copy with a new incarnation, which no other member has recorded yet. */
    public NodeRecord withIncarnation(DataDirectoryIncarnation value) {
        return with(draft -> {
            draft.incarnation = value;
            draft.heard = false;
        });
    }

    /** Returns a copy that notes that another member has recorded the current incarnation. */
    public NodeRecord withHeard() {
        return with(draft -> draft.heard = true);
    }

    /** Returns a copy that says whether the log has ever held an entry. */
    public NodeRecord withFounded(boolean value) {
        return with(draft -> draft.founded = value);
    }

    /** Returns a copy that says whether the last shutdown was clean. */
    public NodeRecord withClean(boolean value) {
        return with(draft -> draft.clean = value);
    }

    /** Returns a copy with the reason why the node is recovering, if it is. */
    public NodeRecord withLoss(DataLossCause value) {
        return with(draft -> draft.loss = value);
    }

    /**
     * Returns a copy that says how much of the log is known to be on disk.
     *
     * @param value index of the last such entry, or {@link #ALL}
     */
    public NodeRecord withTrusted(long value) {
        return with(draft -> draft.trusted = value);
    }

    /** Returns a copy with another boot id of the operating system. */
    public NodeRecord withBootId(String value) {
        return with(draft -> draft.bootId = value);
    }

    /** Returns a copy with another durability level of the last run. */
    public NodeRecord withLastDurability(Durability value) {
        return with(draft -> draft.lastDurability = value);
    }

    /**
     * Returns a copy with other known incarnations of the other nodes.
     *
     * @param value at most {@link #MAX_SEEN}
     */
    public NodeRecord withSeen(Map<Long, DataDirectoryIncarnation> value) {
        return with(draft -> draft.seen = value);
    }

    /** All modified copies are made through this method, so that none of them loses a field. */
    private NodeRecord with(Consumer<RecordBuilder> change) {
        RecordBuilder draft = new RecordBuilder(this);
        change.accept(draft);
        return draft.record();
    }

    /** A mutable copy of the record's fields, from which a modified record is built. */
    private static final class RecordBuilder {
        private long clusterId;
        private final String nodeId;
        private final long storeId;
        private String address;
        private HardState hardState;
        private DataDirectoryIncarnation incarnation;
        private boolean heard;
        private boolean founded;
        private boolean clean;
        private DataLossCause loss;
        private long trusted;
        private String bootId;
        private Durability lastDurability;
        private Map<Long, DataDirectoryIncarnation> seen;

        RecordBuilder(NodeRecord from) {
            clusterId = from.clusterId;
            nodeId = from.nodeId;
            storeId = from.storeId;
            address = from.address;
            hardState = from.hardState;
            incarnation = from.incarnation;
            heard = from.heard;
            founded = from.founded;
            clean = from.clean;
            loss = from.loss;
            trusted = from.trusted;
            bootId = from.bootId;
            lastDurability = from.lastDurability;
            seen = from.seen;
        }

        NodeRecord record() {
            return new NodeRecord(
                    clusterId,
                    nodeId,
                    storeId,
                    address,
                    hardState,
                    incarnation,
                    heard,
                    founded,
                    clean,
                    loss,
                    trusted,
                    bootId,
                    lastDurability,
                    seen);
        }
    }
}

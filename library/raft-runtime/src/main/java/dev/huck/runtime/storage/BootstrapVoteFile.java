package dev.huck.runtime.storage;

import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code pledge}: the decision that a node without a cluster has made while it bootstraps a cluster with other
 * nodes. The file is deleted once the node belongs to a cluster. Layout: format (4 bytes), the node's store id (8), the
 * awaited node's id (8) and name (length 4, UTF-8), the new cluster's id (8), its first entry (length 4, payload),
 * CRC32C of all this (4). Numbers are big-endian.
 *
 * <p><b>Durability.</b> The file and its name are complete and synced when {@link #write} returns.
 *
 * <p><b>Threading.</b> One thread at a time.
 */
public final class BootstrapVoteFile {
    private static final String NAME = "pledge";
    private static final String TEMPORARY = "pledge.tmp";
    private static final int FORMAT = 1;
    private static final int CHECKSUM = 4;
    private static final int MAX_BYTES = 1 << 20;

    private final Disk disk;
    private final long store;

    /**
     * A node's bootstrap decision: either to wait for the cluster that another node creates, or to create a cluster
     * itself.
     *
     * @param promisedTo store id of the node whose cluster this node waits for; 0 if this node creates the cluster
     * @param name of that node, for messages
     * @param cluster id of the cluster that this node creates; 0 if it waits
     * @param first payload of that cluster's first entry, which names the members; empty if it waits
     */
    @SuppressWarnings("ArrayRecordComponent") // these records are never compared, so array equality does not matter
    public record BootstrapVote(long promisedTo, String name, long cluster, byte[] first) {

        /**
         * Returns the decision to create no cluster, and to wait for another node's cluster.
         *
         * @param to the other node's store id
         * @param name the other node's name, for messages
         */
        public static BootstrapVote promise(long to, String name) {
            return new BootstrapVote(to, name, 0, new byte[0]);
        }

        /**
         * Returns the decision to create a cluster.
         *
         * @param cluster its id
         * @param first payload of its first entry
         */
        public static BootstrapVote createCluster(long cluster, byte[] first) {
            return new BootstrapVote(0, "", cluster, first);
        }

        /**
         * @return whether this node creates the cluster
         */
        public boolean createsCluster() {
            return cluster != 0;
        }
    }

    /**
     * Prepares access to the file, without creating it.
     *
     * @param store the node's store id
     */
    public BootstrapVoteFile(Disk disk, long store) {
        this.disk = disk;
        this.store = store;
    }

    /**
     * Reads the stored bootstrap decision.
     *
     * @return the decision, which is durable; null if there is none, or if it belongs to an earlier identity of this
     *     node
     * @throws IOException if it can't be read, or is damaged: the node can no longer tell what it promised
     */
    public @Nullable BootstrapVote read() throws IOException {
        if (!disk.list("").contains(NAME)) {
            return null;
        }
        byte[] bytes;
        try (Disk.File file = disk.open(NAME)) {
            bytes = new byte[(int) Math.min(file.length(), MAX_BYTES)];
            if (!FileReads.tryReadFully(file, 0, bytes, 0, bytes.length) || !Checksums.hasValidTrailer(bytes)) {
                throw new IOException("the file " + NAME
                        + " is damaged, which says whether this node may create a cluster. The node has no data yet:"
                        + " empty its directory and start it again");
            }
            file.force(); // Sync, because the process may have been killed in the middle of a write.
        }
        disk.forceFolder("");
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int format = in.getInt();
        if (format != FORMAT) {
            throw new IOException(
                    "the file " + NAME + " has format " + format + "; this version of Huck reads " + FORMAT);
        }
        long owner = in.getLong();
        BootstrapVote vote = new BootstrapVote(
                in.getLong(), new String(readBytes(in), StandardCharsets.UTF_8), in.getLong(), readBytes(in));
        return owner == store ? vote : null;
    }

    private static byte[] readBytes(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    /**
     * Stores a bootstrap decision, replacing the previous one.
     *
     * @param vote the decision, which is durable on return
     * @throws IOException if it may not be durable
     */
    public void write(BootstrapVote vote) throws IOException {
        byte[] name = vote.name().getBytes(StandardCharsets.UTF_8);
        byte[] bytes = new byte[4 + 8 + 8 + 4 + name.length + 8 + 4 + vote.first().length + CHECKSUM];
        ByteBuffer out = ByteBuffer.wrap(bytes);
        out.putInt(FORMAT).putLong(store).putLong(vote.promisedTo());
        out.putInt(name.length).put(name);
        out.putLong(vote.cluster());
        out.putInt(vote.first().length).put(vote.first());
        disk.replace(NAME, TEMPORARY, Checksums.putTrailer(bytes));
    }

    /**
     * Deletes the file, if there is one. If a crash undoes the deletion, the file is not read again, as the node
     * belongs to a cluster.
     */
    public void delete() throws IOException {
        disk.delete(NAME);
    }
}

package dev.huck.runtime.process;

import java.util.concurrent.atomic.AtomicLong;

/** How long the last checksum of a replica's state took, and the sum of these times over the node's replicas. Thread-safe. */
public final class ChecksumCost {
    private final AtomicLong ofNode;
    private long ofReplica;
    private boolean isDetached;

    /** Creates the cost of a node's first replica. */
    public ChecksumCost() {
        this(new AtomicLong());
    }

    private ChecksumCost(AtomicLong ofNode) {
        this.ofNode = ofNode;
    }

    /** Creates the cost of another replica of the same node. */
    public ChecksumCost forReplica() {
        return new ChecksumCost(ofNode);
    }

    public synchronized void set(long nanos) {
        if (!isDetached) {
            ofNode.addAndGet(nanos - ofReplica);
            ofReplica = nanos;
        }
    }

    public synchronized long replicaNanos() {
        return ofReplica;
    }

    public long nodeNanos() {
        return ofNode.get();
    }

    /** Removes this replica, which has stopped, from the node's sum. */
    public synchronized void detach() {
        set(0);
        isDetached = true;
    }
}

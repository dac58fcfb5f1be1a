package dev.huck.bench.peers;

import io.microraft.RaftEndpoint;

/**
 * Identifies a MicroRaft node.
 *
 * @param number the node's index in the cluster
 */
record MicroRaftEndpoint(int number) implements RaftEndpoint {
    @Override
    public Object getId() {
        return number;
    }
}

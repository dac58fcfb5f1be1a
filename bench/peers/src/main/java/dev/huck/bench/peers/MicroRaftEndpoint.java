package dev.huck.bench.peers;

import io.microraft.RaftEndpoint;

/**
 * Names a node.
 *
 * @param number as that of its seat
 */
record MicroRaftEndpoint(int number) implements RaftEndpoint {
    @Override
    public Object getId() {
        return number;
    }
}

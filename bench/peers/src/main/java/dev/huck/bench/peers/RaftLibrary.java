package dev.huck.bench.peers;

import java.io.IOException;

/** The Raft libraries, with their log stores, that the benchmark compares. */
enum RaftLibrary {
    HUCK_LMDB("huck lmdb"),
    HUCK_CHRONICLE("huck chronicle"),
    SOFAJRAFT("sofajraft"),
    RATIS("ratis"),
    MICRORAFT_SQLITE("microraft sqlite"),
    MICRORAFT_MEMORY("microraft memory");

    private final String title;

    RaftLibrary(String title) {
        this.title = title;
    }

    boolean isHuck() {
        return this == HUCK_LMDB || this == HUCK_CHRONICLE;
    }

    /** Starts a node of this library in this process. */
    EmbeddedRaftPeer open(PeerNodeConfig config, ReplicatedCounter sum) throws IOException {
        return switch (this) {
            case HUCK_LMDB -> new HuckPeer("lmdb", config, sum);
            case HUCK_CHRONICLE -> new HuckPeer("chronicle", config, sum);
            case SOFAJRAFT -> new SofaJRaftPeer(config, sum);
            case RATIS -> new RatisPeer(config, sum);
            case MICRORAFT_SQLITE -> new MicroRaftPeer(true, config, sum);
            case MICRORAFT_MEMORY -> new MicroRaftPeer(false, config, sum);
        };
    }

    /** Returns the library's name as used on the command line and in the results table. */
    @Override
    public String toString() {
        return title;
    }
}

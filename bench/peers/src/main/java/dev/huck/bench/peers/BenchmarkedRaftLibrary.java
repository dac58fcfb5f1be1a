package dev.huck.bench.peers;

import java.io.IOException;

/** The Raft libraries, with their log stores, that the benchmark compares. */
enum BenchmarkedRaftLibrary {
    HUCK_SEGMENT("huck segment"),
    HUCK_LMDB("huck lmdb"),
    HUCK_CHRONICLE("huck chronicle"),
    SOFAJRAFT("sofajraft"),
    AERON("aeron"),
    RATIS("ratis"),
    MICRORAFT_SQLITE("microraft sqlite"),
    MICRORAFT_MEMORY("microraft memory");

    private final String title;

    BenchmarkedRaftLibrary(String title) {
        this.title = title;
    }

    boolean isHuck() {
        return this == HUCK_SEGMENT || this == HUCK_LMDB || this == HUCK_CHRONICLE;
    }

    /** Starts a node of this library in this process. */
    BenchmarkedRaftNode open(BenchmarkedNodeConfig config, ReplicatedCounter sum) throws IOException {
        return switch (this) {
            case HUCK_SEGMENT -> new BenchmarkedHuckNode("segment", config, sum);
            case HUCK_LMDB -> new BenchmarkedHuckNode("lmdb", config, sum);
            case HUCK_CHRONICLE -> new BenchmarkedHuckNode("chronicle", config, sum);
            case SOFAJRAFT -> new BenchmarkedSofaJRaftNode(config, sum);
            case AERON -> new BenchmarkedAeronNode(config, sum);
            case RATIS -> new BenchmarkedRatisNode(config, sum);
            case MICRORAFT_SQLITE -> new BenchmarkedMicroRaftNode(true, config, sum);
            case MICRORAFT_MEMORY -> new BenchmarkedMicroRaftNode(false, config, sum);
        };
    }

    /** Returns the library's name as used on the command line and in the results table. */
    @Override
    public String toString() {
        return title;
    }
}

package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.compare.Alternation;
import dev.huck.bench.compare.Candidate;
import dev.huck.bench.compare.Pausable;
import dev.huck.bench.compare.Slice;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;

/** A command that the connections of {@link SetCommandLoad#BASE} send to servers that take turns. */
record ComparedLoad(LoadOperationMix command, int pipeline) {
    /** Returns this load on a server, or on the current leader of a cluster. */
    <T extends ServerUnderTest & Pausable> Candidate on(T server) {
        return new Candidate(server, seconds -> run(server, server.address(), seconds));
    }

    /** Returns this load on one of a cluster's addresses. */
    Candidate on(BenchmarkedHuckCluster cluster, String address) {
        return new Candidate(cluster, seconds -> run(cluster, address, seconds));
    }

    private Slice run(ServerUnderTest server, String address, double seconds) throws IOException {
        SetCommandLoad base = SetCommandLoad.BASE;
        LoadSpec load = new LoadSpec(
                List.of(address),
                base.connections(),
                pipeline,
                command,
                base.size(),
                base.keys(),
                false,
                Alternation.LEAD_IN_SECONDS,
                seconds,
                0,
                null);
        return LoadGenerator.run(load, server.resourceMonitor()).slice();
    }

    @Override
    public String toString() {
        return command.name() + ", pipeline " + pipeline;
    }
}

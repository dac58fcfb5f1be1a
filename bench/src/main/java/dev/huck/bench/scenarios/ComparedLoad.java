package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.compare.BenchmarkSubject;
import dev.huck.bench.compare.LoadSlice;
import dev.huck.bench.compare.PausableServers;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;

/** A command that the connections of {@link SetCommandLoad#BASE} send to servers that take turns. */
record ComparedLoad(LoadOperationMix command, int pipeline) {
    /** Returns this load on a server, or on the current leader of a cluster. */
    <T extends ServerUnderTest & PausableServers> BenchmarkSubject on(T server) {
        return new BenchmarkSubject(server, seconds -> run(server, server.address(), seconds));
    }

    /** Returns this load on one of a cluster's addresses. */
    BenchmarkSubject on(BenchmarkedHuckCluster cluster, String address) {
        return new BenchmarkSubject(cluster, seconds -> run(cluster, address, seconds));
    }

    private LoadSlice run(ServerUnderTest server, String address, double seconds) throws IOException {
        SetCommandLoad base = SetCommandLoad.BASE;
        LoadSpec load = new LoadSpec(
                List.of(address),
                base.connections(),
                pipeline,
                command,
                base.size(),
                base.keys(),
                false,
                AlternatingRunner.LEAD_IN_SECONDS,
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

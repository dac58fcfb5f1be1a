package dev.huck.raft.core.node;

import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Engine;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import dev.huck.raft.core.host.LogFolder;
import dev.huck.raft.core.host.LogOutput;
import dev.huck.raft.core.host.RealEnvironment;
import dev.huck.raft.core.offline.StoppedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The engine {@code raft}: Raft, following its dissertation and etcd. */
public final class RaftEngine implements Engine {

    /** For {@link java.util.ServiceLoader}. */
    public RaftEngine() {}

    @Override
    public String name() {
        return "raft";
    }

    /** Also true if parts are missing: {@link #open} reports that. */
    @Override
    public boolean existsIn(Path directory) {
        return Stream.of("node", LogFolder.NAME, "snapshots").anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    /** Other engines need this module too, for what clients meet. So it is a log store that says that this one is wanted. */
    @Override
    public boolean isComplete() {
        return Providers.all(LogStoreProvider.class).stream().anyMatch(LogStoreProvider::isDurable);
    }

    @Override
    public Node open(Options options, Supplier<? extends Machine> machine) {
        LogOutput.check(LoggerFactory.getILoggerFactory(), System.err);
        CompletableFuture<RaftNode> opened = new CompletableFuture<>();
        RealEnvironment environment = new RealEnvironment(options, ServingNode.failuresOf(opened));
        try {
            RaftNode node = RaftNode.open(environment, options, machine);
            opened.complete(node);
            return node;
        } catch (RuntimeException | Error e) {
            environment.close();
            throw e;
        }
    }

    @Override
    public NodeDirectory directory(Path directory) {
        return StoppedNode.open(directory);
    }
}

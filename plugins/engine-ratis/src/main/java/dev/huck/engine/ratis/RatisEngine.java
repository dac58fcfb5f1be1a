package dev.huck.engine.ratis;

import dev.huck.common.PathNames;
import dev.huck.common.TransportCheck;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.IoErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The engine {@code ratis}: Apache Ratis replicates the log, and Huck serves the clients. */
public final class RatisEngine implements Node.Engine {
    static final String NAME = "ratis";
    /**
     * The java.util.logging logger of Ratis's bundled libraries, which are noisy. A strong reference is kept, because
     * garbage collection would reset the level.
     */
    private static final Logger THIRD_PARTY_LOGGER = Logger.getLogger("org.apache.ratis.thirdparty");

    static {
        THIRD_PARTY_LOGGER.setLevel(Level.WARNING);
    }

    /** Public so that {@link java.util.ServiceLoader} can create the engine. */
    public RatisEngine() {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean existsIn(Path directory) {
        return NodeIdentityFile.existsIn(directory);
    }

    @Override
    public void check(Options options) {
        RatisUnsupportedFeatures.refuse(options);
        try {
            NodeIdentityFile.checkEngine(options.directory());
            FileSystemDisk.checkContents(NodeIdentityFile.dataDirectory(options.directory()));
        } catch (IOException e) {
            throw IoErrors.storageFailed(e);
        }
    }

    @Override
    public Node open(Options options, Supplier<? extends Machine> machine) {
        PathNames.check(options);
        TransportCheck.checkIfAny(options);
        return RatisNode.open(options, machine);
    }
}

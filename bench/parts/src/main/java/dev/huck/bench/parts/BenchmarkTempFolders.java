package dev.huck.bench.parts;

import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.report.ProjectPaths;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import java.io.IOException;
import java.nio.file.Path;

/** Creates the temporary folders and logs that benchmarks write to. */
public final class BenchmarkTempFolders {
    private BenchmarkTempFolders() {}

    /** Creates an empty folder. The path is always the same, so only one such folder can be in use at a time. */
    public static ScratchFolder createEmpty() throws IOException {
        return new ScratchFolder(ProjectPaths.FOLDER.resolve(Path.of("target", "bench-parts")));
    }

    /** Opens an empty log store in a scratch folder. */
    static LogStore openLog(String provider, ScratchFolder folder, Durability durability) throws IOException {
        return Providers.choose(LogStoreProvider.class, LogStoreProvider::name, provider)
                .open(folder.folder(), durability);
    }
}

package dev.huck.example.clone.migrate;

import dev.huck.raft.api.Groups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@code bin/clone export}: saves a dump of each shard, or the one dump of a cluster without shards, in a folder. */
final class DumpExporter {
    private DumpExporter() {}

    static void export(List<MigrationTargetClient> groups, Path folder, MigrationProgressPrinter printer)
            throws InterruptedException {
        try {
            Files.createDirectories(folder);
            try (Stream<Path> files = Files.list(folder)) {
                if (files.anyMatch(file -> file.toString().endsWith(".rdb"))) {
                    throw new MigrationException(folder + " already has dumps: name another folder");
                }
            }
            List<Path> dumps = new ArrayList<>();
            for (MigrationTargetClient group : groups.size() == 1 ? groups : groups.subList(1, groups.size())) {
                Path dump = folder.resolve((group.group().equals(Groups.DEFAULT) ? "dump" : group.group()) + ".rdb");
                printer.print("fetching " + dump);
                group.retry(() -> {
                    group.download(partial(dump));
                    return dump;
                });
                dumps.add(dump);
            }
            for (Path dump : dumps) { // The files get their names last, so that a failed export does not look complete.
                Files.move(partial(dump), dump);
            }
            printer.print("exported " + MigrationProgressPrinter.count(dumps.size(), "dump") + " to " + folder);
        } catch (IOException e) {
            throw new MigrationException(folder + " is not a folder that can be written: " + e);
        }
    }

    private static Path partial(Path dump) {
        return Path.of(dump + ".partial");
    }
}

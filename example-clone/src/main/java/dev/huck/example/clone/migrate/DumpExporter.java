package dev.huck.example.clone.migrate;

import static java.nio.file.attribute.PosixFilePermissions.asFileAttribute;
import static java.nio.file.attribute.PosixFilePermissions.fromString;

import dev.huck.raft.api.Groups;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** {@code bin/clone export}: saves a dump of each group that has keys, the users and the settings in a folder. */
final class DumpExporter {
    private static final String USERS_FILE = "users.acl";
    private static final String SETTINGS_FILE = "settings.txt";

    /** The pattern {@code *.rdb} must not match a created group's dump, whose keys would mix with those of the default group. */
    private static final String GROUP_SUFFIX = ".group";

    private final Path folder;
    private final MigrationProgressPrinter printer;

    // The files to write, by name.
    private final Map<String, MigrationTargetClient> dumps = new LinkedHashMap<>();
    private final Map<String, List<String>> texts = new LinkedHashMap<>();

    /** Adds the files of something that is not in the dumps of the default group or the shards. */
    private interface Part {
        void add() throws InterruptedException;
    }

    private DumpExporter(Path folder, MigrationProgressPrinter printer) {
        this.folder = folder;
        this.printer = printer;
    }

    /** @param groups the default group, followed by the shards */
    static void export(
            List<MigrationTargetClient> groups, Path folder, Set<Omission> without, MigrationProgressPrinter printer)
            throws InterruptedException {
        DumpExporter export = new DumpExporter(folder, printer);
        for (MigrationTargetClient group : groups.size() == 1 ? groups : groups.subList(1, groups.size())) {
            export.dumps.put((group.group().equals(Groups.DEFAULT) ? "dump" : group.group()) + ".rdb", group);
        }
        export.addOtherParts(groups.get(0), without);
        try {
            export.write();
        } catch (IOException e) {
            throw new MigrationException(folder + " is not a folder that can be written: " + e);
        }
    }

    private void addOtherParts(MigrationTargetClient cluster, Set<Omission> without) throws InterruptedException {
        ClusterContents contents = new ClusterContents(cluster);
        Map<Omission, Part> parts = new EnumMap<>(Omission.class);
        parts.put(
                Omission.GROUPS,
                () -> contents.createdGroups().forEach(name -> dumps.put(name + GROUP_SUFFIX, cluster.ofGroup(name))));
        parts.put(Omission.USERS, () -> {
            List<String> lines = new ArrayList<>();
            contents.users().forEach((name, rules) -> lines.add("user " + name + " " + rules));
            texts.put(USERS_FILE, lines);
        });
        parts.put(
                Omission.SETTINGS,
                () -> texts.put(
                        SETTINGS_FILE,
                        List.of(ClusterContents.configSet(contents.settings(ClusterContents.SETTINGS)))));
        parts.keySet().removeAll(without);
        Map<Omission, String> unreadable = new EnumMap<>(Omission.class);
        for (Map.Entry<Omission, Part> part : parts.entrySet()) {
            try {
                part.getValue().add();
            } catch (ClusterContents.UnreadableException e) {
                unreadable.put(part.getKey(), "the " + part.getKey() + " can't be exported: " + e.getMessage());
            }
        }
        Omission.requireNone(unreadable);
    }

    private void write() throws IOException, InterruptedException {
        List<String> names =
                Stream.concat(texts.keySet().stream(), dumps.keySet().stream()).toList();
        Files.createDirectories(folder, asFileAttribute(fromString("rwx------")));
        try (Stream<Path> files = Files.list(folder)) {
            if (files.map(file -> String.valueOf(file.getFileName()))
                    .anyMatch(name -> name.endsWith(".rdb") || names.contains(name))) {
                throw new MigrationException(
                        folder + " already has dumps, or other files of an export: name another folder");
            }
        }
        for (String name : names) {
            Files.deleteIfExists(partial(name));
            Files.createFile(partial(name), asFileAttribute(fromString("rw-------")));
        }
        for (Map.Entry<String, List<String>> text : texts.entrySet()) {
            Files.write(partial(text.getKey()), text.getValue());
        }
        for (Map.Entry<String, MigrationTargetClient> dump : dumps.entrySet()) {
            printer.print("fetching " + folder.resolve(dump.getKey()));
            MigrationTargetClient group = dump.getValue();
            group.retry(() -> {
                group.download(partial(dump.getKey()));
                return true;
            });
        }
        for (String name : names) { // The files get their names last, so that a failed export does not look complete.
            sync(partial(name));
            Files.move(partial(name), folder.resolve(name));
        }
        sync(folder);
        printer.print("exported " + MigrationProgressPrinter.count(dumps.size(), "dump") + " to " + folder
                + (texts.isEmpty() ? "" : ", with " + String.join(" and ", texts.keySet()))
                + ". Loaded scripts and exactly-once sessions are not exported");
    }

    /** The operator may delete the cluster next. */
    private static void sync(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private Path partial(String name) {
        return folder.resolve(name + ".partial");
    }
}

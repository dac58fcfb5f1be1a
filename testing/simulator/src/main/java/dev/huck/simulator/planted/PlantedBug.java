package dev.huck.simulator.planted;

import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A realistic bug, described as a patch to the real sources, so that the published jars contain no switches for bugs.
 *
 * <p>A bug is read from a text file with the lines {@code title:}, {@code search:} (for bugs of the consensus core: the
 * options of a model-checking search that finds the bug), {@code needs:} (rare features that a run must have to reveal
 * the bug: see {@link SimulationRunProfile#has}) and {@code file:} (relative to its source folder), followed by changes. In each
 * change, the lines between {@code <<<<} and {@code ====} are replaced by the lines up to {@code >>>>}. A further
 * {@code file:} starts the changes of another file. The old lines must occur exactly once: a patch that does not match
 * the sources is an error.
 */
final class PlantedBug {
    private final String name;
    private final String title;
    private final @Nullable String search;
    private final List<String> needs;
    private final List<SourceEdit> edits;

    private record SourceEdit(String file, String find, String replacement) {}

    private PlantedBug(String name, String title, @Nullable String search, List<String> needs, List<SourceEdit> edits) {
        this.name = name;
        this.title = title;
        this.search = search;
        this.needs = needs;
        this.edits = edits;
    }

    String name() {
        return name;
    }

    String title() {
        return title;
    }

    /** Returns the options of a model-checking search that finds the bug; null if a search is not suitable. */
    @Nullable
    String search() {
        return search;
    }

    /** Returns whether the run of a seed has the features that are needed to reveal the bug. */
    boolean isDetectableWith(long seed) {
        if (needs.isEmpty()) {
            return true;
        }
        SimulationRunProfile profile =
                SimulationRunProfile.draw(new SimWorld(seed, null), SimFaultKind.all(), needsGroups());
        return needs.stream().allMatch(profile::has);
    }

    /** Returns whether only runs with several groups reveal the bug. */
    boolean needsGroups() {
        return needs.contains("groups");
    }

    /** Returns the run to try: with the state in the heap, unless the bug needs a state on disk. */
    SimulationRunSpec adapt(SimulationRunSpec spec) {
        if (needsGroups()) {
            return spec.withGroups(true);
        }
        return needs.contains(SimFaultKind.DISK_STATE.label()) ? spec : spec.without(SimFaultKind.DISK_STATE);
    }

    /** Reads all bugs in a folder, ordered by name. */
    static List<PlantedBug> all(Path folder) throws IOException {
        List<Path> files;
        try (var found = Files.list(folder)) {
            files = found.filter(file -> file.toString().endsWith(".txt"))
                    .sorted()
                    .toList();
        }
        List<PlantedBug> bugs = new ArrayList<>();
        for (Path file : files) {
            String name = file.getFileName().toString();
            bugs.add(read(name.substring(0, name.length() - 4), Files.readAllLines(file)));
        }
        return bugs;
    }

    static PlantedBug read(String name, List<String> lines) {
        String title = "";
        String search = null;
        List<String> needs = List.of();
        String file = "";
        StringBuilder find = new StringBuilder();
        StringBuilder replacement = new StringBuilder();
        StringBuilder part = null;
        List<SourceEdit> edits = new ArrayList<>();
        for (String line : lines) {
            if (line.equals("<<<<")) {
                part = find;
            } else if (line.equals("====")) {
                part = replacement;
            } else if (line.equals(">>>>")) {
                edits.add(new SourceEdit(file, find.toString(), replacement.toString()));
                find.setLength(0);
                replacement.setLength(0);
                part = null;
            } else if (part != null) {
                part.append(line).append('\n');
            } else if (line.startsWith("title: ")) {
                title = line.substring(7);
            } else if (line.startsWith("search:")) {
                search = line.substring(7).trim();
            } else if (line.startsWith("needs: ")) {
                needs = List.of(line.substring(7).trim().split(" +"));
            } else if (line.startsWith("file: ")) {
                file = line.substring(6);
            } else if (!line.isBlank()) {
                throw new IllegalArgumentException(name + ": unexpected line '" + line + "'");
            }
        }
        if (title.isEmpty() || edits.isEmpty() || part != null) {
            throw new IllegalArgumentException(name + ": a bug needs a title and whole changes");
        }
        return new PlantedBug(name, title, search, needs, edits);
    }

    /**
     * Applies the changes.
     *
     * @param sources the source folders, one of which has each changed file
     * @return the changed files' contents, by path relative to its source folder
     */
    Map<String, String> plant(List<Path> sources) throws IOException {
        Map<String, String> changed = new LinkedHashMap<>();
        for (SourceEdit edit : edits) {
            String before = changed.get(edit.file);
            if (before == null) {
                before = Files.readString(locate(edit.file, sources));
            }
            int at = before.indexOf(edit.find);
            if (at < 0 || before.indexOf(edit.find, at + 1) >= 0) {
                throw new IllegalStateException("the planted bug " + name + " does not fit " + edit.file
                        + ": the lines to replace occur " + (at < 0 ? "never" : "more than once"));
            }
            changed.put(
                    edit.file, before.substring(0, at) + edit.replacement + before.substring(at + edit.find.length()));
        }
        return changed;
    }

    private static Path locate(String file, List<Path> sources) throws NoSuchFileException {
        return sources.stream()
                .map(folder -> folder.resolve(file))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException(file, null, "it is in none of " + sources));
    }
}

package dev.huck.raft.testkit.sim.profile;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Specifies a simulation run. The seed determines the whole run; the other values leave out some of its faults. The
 * text format is that of the options of {@code bin/huck-sim}.
 *
 * @param seed the seed of all random choices
 * @param faults the allowed kinds of faults; the run has some of them
 * @param millis maximum duration of the faults in virtual time; 0 for the duration that the seed chooses
 * @param only the single faults to inject, such as {@code crash.3}; null for all
 * @param hasGroups whether the cluster has further groups
 */
public record SimulationRunSpec(
        long seed,
        Set<SimFaultKind> faults,
        long millis,
        @Nullable Set<String> only,
        boolean hasGroups) {

    /** Makes immutable copies of the sets. */
    public SimulationRunSpec {
        faults = faults.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(faults));
        only = only == null ? null : Collections.unmodifiableSet(new TreeSet<>(only));
        if (millis < 0) {
            throw new IllegalArgumentException("faults can't happen for " + millis + " ms");
        }
    }

    /** Returns the complete run of a seed. */
    public static SimulationRunSpec of(long seed) {
        return new SimulationRunSpec(seed, SimFaultKind.all(), 0, null, false);
    }

    /** Returns the same run with other kinds of faults. */
    public SimulationRunSpec withFaults(Set<SimFaultKind> kinds) {
        return new SimulationRunSpec(seed, kinds, millis, only, hasGroups);
    }

    /** Returns the same run without one kind of faults. */
    public SimulationRunSpec without(SimFaultKind kind) {
        return withFaults(faults.stream().filter(other -> other != kind).collect(Collectors.toSet()));
    }

    /**
     * Returns the same run with a shorter phase of faults.
     *
     * @param maxMillis maximum duration of the faults in milliseconds
     */
    public SimulationRunSpec withMillis(long maxMillis) {
        return new SimulationRunSpec(seed, faults, maxMillis, only, hasGroups);
    }

    /** Returns the same run with only some of the single faults. */
    public SimulationRunSpec withOnly(Set<String> occurrences) {
        return new SimulationRunSpec(seed, faults, millis, occurrences, hasGroups);
    }

    /** Returns the run of the same seed with several groups, or with one. */
    public SimulationRunSpec withGroups(boolean several) {
        return new SimulationRunSpec(seed, faults, millis, only, several);
    }

    /**
     * Parses a run in the format of {@link #toString}.
     *
     * @param text for example {@code --seed 42 --faults crash,loss --millis 2500 --only crash.1,crash.4}
     * @throws IllegalArgumentException if the text is invalid
     */
    public static SimulationRunSpec parse(String text) {
        String[] words = text.replace("--groups", "").strip().split("\\s+");
        Long seed = null;
        SimulationRunSpec spec = of(0);
        for (int i = 0; i < words.length; i += 2) {
            if (i + 1 == words.length) {
                throw new IllegalArgumentException("'" + words[i] + "' lacks its value in '" + text + "'");
            }
            String value = words[i + 1];
            switch (words[i]) {
                case "--seed" -> seed = Long.valueOf(value);
                case "--faults" -> spec = spec.withFaults(kinds(value));
                case "--millis" -> spec = spec.withMillis(Long.parseLong(value));
                case "--only" -> spec = spec.withOnly(occurrences(value));
                default -> throw new IllegalArgumentException("unknown option '" + words[i] + "' in '" + text + "'");
            }
        }
        if (seed == null) {
            throw new IllegalArgumentException("'" + text + "' has no --seed");
        }
        return new SimulationRunSpec(seed, spec.faults, spec.millis, spec.only, text.contains("--groups"));
    }

    /**
     * Parses a list of kinds of faults.
     *
     * @param list names separated by commas; {@code none} for none, {@code all} for all; {@code all,-crash} for
     *     all but one
     */
    public static Set<SimFaultKind> kinds(String list) {
        Set<SimFaultKind> kinds = EnumSet.noneOf(SimFaultKind.class);
        for (String label : list.split(",")) {
            switch (label) {
                case "none" -> {}
                case "all" -> kinds.addAll(SimFaultKind.all());
                default -> {
                    if (label.startsWith("-")) {
                        kinds.remove(SimFaultKind.of(label.substring(1)));
                    } else {
                        kinds.add(SimFaultKind.of(label));
                    }
                }
            }
        }
        return kinds;
    }

    /**
     * Parses a list of single faults.
     *
     * @param list such as {@code crash.1,pause.2}; {@code none} for none
     */
    public static Set<String> occurrences(String list) {
        Set<String> occurrences = new TreeSet<>(List.of(list.split(",")));
        occurrences.remove("none");
        for (String occurrence : occurrences) {
            if (!occurrence.matches("[a-z-]+\\.\\d+")) {
                throw new IllegalArgumentException("'" + occurrence + "' is not an occurrence such as crash.3");
            }
            SimFaultKind.of(occurrence.substring(0, occurrence.indexOf('.')));
        }
        return occurrences;
    }

    public boolean happens(SimFaultKind kind, int occurrence) {
        return only == null || only.contains(kind.label() + "." + occurrence);
    }

    @Override
    public String toString() {
        List<String> words = new ArrayList<>(List.of("--seed", Long.toString(seed)));
        if (hasGroups) {
            words.add("--groups");
        }
        if (!faults.equals(SimFaultKind.all())) {
            words.add("--faults");
            words.add(
                    faults.isEmpty()
                            ? "none"
                            : faults.stream().map(SimFaultKind::label).collect(Collectors.joining(",")));
        }
        if (millis > 0) {
            words.add("--millis");
            words.add(Long.toString(millis));
        }
        if (only != null) {
            words.add("--only");
            words.add(only.isEmpty() ? "none" : String.join(",", only));
        }
        return String.join(" ", words);
    }
}

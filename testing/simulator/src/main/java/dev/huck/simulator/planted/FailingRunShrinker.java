package dev.huck.simulator.planted;

import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Minimises a failing simulation run: removes kinds of faults, then shortens the run, then removes single faults, as
 * long as the run still fails. Any violation counts as failing, because the smallest failing run is the easiest to
 * understand.
 */
public final class FailingRunShrinker {
    private static final long MILLI = 1_000_000L;

    private final Function<SimulationRunSpec, List<String>> runner;
    private final Consumer<String> progress;
    private int runs;
    private SimulationRunSpec best;
    private List<String> answer;

    /**
     * Executes the failing run once, to confirm that it fails.
     *
     * @param failing the failing run
     * @param runner executes a run and returns the same as {@link SimulationEntryPoint#apply}
     * @param progress receives a line for every smaller run
     * @throws IllegalArgumentException if the run does not fail
     */
    public FailingRunShrinker(
            SimulationRunSpec failing, Function<SimulationRunSpec, List<String>> runner, Consumer<String> progress) {
        this.runner = runner;
        this.progress = progress;
        this.best = failing;
        this.answer = runner.apply(failing);
        if (answer.get(0).isEmpty()) {
            throw new IllegalArgumentException("the run " + failing + " violates no invariant");
        }
    }

    /** Returns the smallest variant of the run that was found to fail. */
    public SimulationRunSpec shrink() {
        shrinkFaultKinds();
        shrinkDuration();
        shrinkSingleFaults();
        shrinkFaultKinds();
        return best;
    }

    /** Returns the invariant that the smallest run violates. */
    public String violation() {
        return answer.get(0);
    }

    /** Returns the number of runs that shrinking has needed. */
    public int runs() {
        return runs;
    }

    private boolean improves(SimulationRunSpec candidate) {
        runs++;
        List<String> tried = runner.apply(candidate);
        if (tried.get(0).isEmpty()) {
            return false;
        }
        best = candidate;
        answer = tried;
        progress.accept(candidate.toString());
        return true;
    }

    /** Tries to remove all kinds of faults at once, then one kind after the other. */
    private void shrinkFaultKinds() {
        if (best.faults().isEmpty() || improves(best.withFaults(Set.of()))) {
            return;
        }
        for (SimFaultKind kind : List.copyOf(best.faults())) {
            Set<SimFaultKind> fewer = EnumSet.copyOf(best.faults());
            fewer.remove(kind);
            improves(best.withFaults(fewer));
        }
    }

    /** Halves the duration of the faults, then shortens it by quarters, as long as the run still fails. */
    private void shrinkDuration() {
        long millis = best.millis();
        if (millis == 0) {
            millis = SimulationRunProfile.draw(new SimWorld(best.seed(), null), best.faults(), best.hasGroups())
                            .faultPhaseNanos
                    / MILLI;
        }
        while (millis > 1 && improves(best.withMillis(millis / 2))) {
            millis /= 2;
        }
        while (millis > 3 && improves(best.withMillis(millis - millis / 4))) {
            millis -= millis / 4;
        }
    }

    /** Removes smaller and smaller groups of faults (delta debugging). */
    private void shrinkSingleFaults() {
        List<String> kept = new ArrayList<>(answer.subList(1, answer.size()));
        if (kept.isEmpty()) {
            return;
        }
        improves(best.withOnly(new HashSet<>(kept)));
        int parts = 1;
        while (parts <= kept.size()) {
            int size = (kept.size() + parts - 1) / parts;
            boolean smaller = false;
            for (int from = 0; from < kept.size(); ) {
                List<String> fewer = new ArrayList<>(kept);
                fewer.subList(from, Math.min(from + size, kept.size())).clear();
                if (improves(best.withOnly(new HashSet<>(fewer)))) {
                    kept = fewer;
                    smaller = true;
                } else {
                    from += size;
                }
            }
            if (size == 1 && !smaller) {
                break;
            }
            parts = size == 1 ? parts : parts * 2;
            parts = Math.min(parts, Math.max(1, kept.size()));
        }
    }
}

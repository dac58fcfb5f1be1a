package dev.huck.engine.ratis;

import dev.huck.engine.ratis.LedgerModel.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The steps that a cluster has acknowledged, and what an old and a new program make of them. */
final class LedgerHistory {
    private final ClassLoader oldProgram;
    private final ClassLoader newProgram;
    private final List<Step> steps = new ArrayList<>();
    private final List<ClassLoader> acknowledgedBy = new ArrayList<>();
    private final LedgerModel model;

    LedgerHistory(ClassLoader oldProgram, ClassLoader newProgram) {
        this.oldProgram = oldProgram;
        this.newProgram = newProgram;
        model = new LedgerModel(oldProgram);
    }

    /** Returns the model in which each step has run with the program that acknowledged it. */
    LedgerModel model() {
        return model;
    }

    int size() {
        return steps.size();
    }

    /** Adds an acknowledged step, and returns the result that it must have had. */
    String add(Step step, ClassLoader program) {
        steps.add(step);
        acknowledgedBy.add(program);
        return model.apply(program, step);
    }

    /** Whether the two programs treat any of the steps differently. */
    boolean showsTheChange() {
        for (int changed = 0; changed < steps.size(); changed++) {
            LedgerModel withOld = replayAsAcknowledged(changed);
            LedgerModel withNew = replayAsAcknowledged(changed);
            Step step = steps.get(changed);
            if (!withOld.apply(oldProgram, step).equals(withNew.apply(newProgram, step))
                    || !withOld.toString().equals(withNew.toString())) {
                return true;
            }
        }
        return false;
    }

    private LedgerModel replayAsAcknowledged(int count) {
        LedgerModel replay = new LedgerModel(oldProgram);
        for (int i = 0; i < count; i++) {
            replay.apply(acknowledgedBy.get(i), steps.get(i));
        }
        return replay;
    }

    /** Returns the reports of all nodes that may have run the new program for a while, but not for the first steps. */
    Set<String> reportsWithOldProgramFor(int firstSteps) {
        Set<String> reports = new HashSet<>();
        for (int from = firstSteps; from <= steps.size(); from++) {
            for (int to = from; to <= steps.size(); to++) {
                LedgerModel replay = new LedgerModel(oldProgram);
                for (int i = 0; i < steps.size(); i++) {
                    replay.apply(i >= from && i < to ? newProgram : oldProgram, steps.get(i));
                }
                reports.add(replay.report());
            }
        }
        return reports;
    }
}

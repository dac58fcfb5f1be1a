package dev.huck.simulator.search;

import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.simulator.core.ConsensusCoreDriver;
import dev.huck.simulator.core.RaftTranscriptFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the sequence of events that leads to a violation as readable text. */
final class CounterexamplePrinter {
    private final RaftTranscriptFormatter describe = new RaftTranscriptFormatter(NodeStateGraph::name);
    private final NodeStateGraph nodes;
    private final int[] states;
    private final List<String> lines = new ArrayList<>();

    CounterexamplePrinter(NodeStateGraph nodes, ModelCheckClusterState first) {
        this.nodes = nodes;
        this.states = first.nodes.clone();
    }

    List<String> of(List<ModelCheckStep> way, String end) {
        int number = 0;
        for (ModelCheckStep step : way) {
            printStep(++number, step);
        }
        lines.add("=> " + end);
        return lines;
    }

    private void printStep(int number, ModelCheckStep step) {
        String who = "n" + (step.node() + 1);
        lines.add(String.format(Locale.ROOT, "%3d %s %s", number, who, describeStep(step)));
        if (step.kind() == ModelCheckStep.StepType.LOSE) {
            return;
        }
        ExploredNodeState from = nodes.local(states[step.node()]);
        List<RaftEffect> effects = new ArrayList<>();
        ExploredNodeState.StepResult outcome = nodes.repeatWithEffects(from, step, effects);
        effects.forEach(effect -> lines.add("        " + describe.effect(effect)));
        if (outcome.next() < 0) {
            return;
        }
        for (int message : outcome.sent()) {
            lines.add("        under way: "
                    + describe.message(nodes.message(message).message()));
        }
        states[step.node()] = outcome.next();
        ConsensusCoreDriver host = nodes.replay(nodes.local(outcome.next()), effect -> {});
        lines.add("        " + who + " is " + describe.state(host.raft(), host.durable()));
    }

    private String describeStep(ModelCheckStep step) {
        String message = step.kind() == ModelCheckStep.StepType.LOSE || step.isDelivery()
                ? describe.message(nodes.message(step.argument()).message())
                : "";
        return switch (step.kind()) {
            case DELIVER -> "receives " + message;
            case DELIVER_LATE -> "receives, after an election timeout of silence, " + message;
            case REPEAT -> "receives a duplicate of " + message;
            case LOSE -> "never gets " + message;
            case TIMEOUT -> "waits for longer than an election timeout";
            case BEAT -> "has to send heartbeats";
            case WRITTEN -> "completes its oldest pending write";
            case STORED -> "stores a snapshot chunk";
            case RESTART -> "dies and starts again";
            case PROPOSE -> "is asked to write c" + step.argument();
            case READ -> "is asked to read";
            case REMOVE -> "is asked to remove n" + (step.argument() + 1);
            case ADD -> "is asked to add n" + (step.argument() + 1);
            case TRANSFER -> "is asked to transfer leadership";
        };
    }
}

package dev.huck.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The slices of a subject and of its baseline under one load, from one or more rounds with new processes. */
public final class PairedSlices {
    /**
     * The cycles of a round are joined to this many blocks. Neighbouring cycles are not independent, because a
     * compilation or a snapshot spans several. A median of single cycles would also ignore a stall in every third one.
     */
    private static final int MAX_BLOCKS = 12;

    private record Block(LoadSlice subject, LoadSlice baseline) {}

    private final List<List<Block>> rounds = new ArrayList<>();

    /** Adds a round, with the results of one {@link AlternatingRunner#measure}. */
    public PairedSlices add(List<LoadSlice> subject, List<LoadSlice> baseline) {
        int count = Math.min(MAX_BLOCKS, subject.size());
        List<Block> blocks = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int from = i * subject.size() / count;
            int to = (i + 1) * subject.size() / count;
            blocks.add(
                    new Block(LoadSlice.join(subject.subList(from, to)), LoadSlice.join(baseline.subList(from, to))));
        }
        rounds.add(blocks);
        return this;
    }

    /** Returns the subject's figures over all rounds. */
    public LoadSlice subject() {
        return join(Block::subject);
    }

    /** Returns the baseline's figures over all rounds. */
    public LoadSlice baseline() {
        return join(Block::baseline);
    }

    private LoadSlice join(Function<Block, LoadSlice> side) {
        return LoadSlice.join(rounds.stream().flatMap(List::stream).map(side).toList());
    }

    /** Returns a figure of the subject, divided by that of the baseline at the same time. */
    public MedianRatio ratio(ToDoubleFunction<LoadSlice> figure) {
        return MedianRatio.estimate(rounds.stream()
                .map(blocks -> blocks.stream()
                        .mapToDouble(
                                block -> figure.applyAsDouble(block.subject) / figure.applyAsDouble(block.baseline))
                        .toArray())
                .toList());
    }
}

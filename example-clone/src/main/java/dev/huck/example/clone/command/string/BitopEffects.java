package dev.huck.example.clone.command.string;

import dev.huck.example.clone.store.ReplicationEffects;
import dev.huck.raft.api.Command;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Describes the operations of {@code BITOP} that Redis 7.0 and Valkey lack by {@code AND}, {@code OR} and {@code XOR}. The
 * destination holds the intermediate results, so it must not be a source that a later step reads.
 */
final class BitopEffects {
    private final ReplicationEffects effects;
    private final byte[] target;
    private final byte[] first;
    private final List<byte[]> others;

    BitopEffects(ReplicationEffects effects, Command bitop) {
        this.effects = effects;
        target = bitop.bytes(1);
        first = bitop.bytes(2);
        others = IntStream.range(3, bitop.count()).mapToObj(bitop::bytes).toList();
    }

    void describe(BitopOperator operator, int resultLength) {
        boolean overwritesFirst = Arrays.equals(target, first);
        boolean overwritesOther = others.stream().anyMatch(other -> Arrays.equals(target, other));
        if (resultLength == 0) {
            effects.sendResult();
        } else if (operator == BitopOperator.DIFF && !overwritesFirst) {
            step("OR", others);
            step("AND", List.of(target, first));
            step("XOR", List.of(target, first));
        } else if (operator == BitopOperator.DIFF && !overwritesOther) {
            for (byte[] other : others) {
                step("OR", List.of(target, other));
                step("XOR", List.of(target, other));
            }
        } else if (operator == BitopOperator.DIFF1 && !overwritesFirst) {
            step("OR", all());
            step("XOR", List.of(target, first));
        } else if (operator == BitopOperator.ANDOR && others.size() == 1) {
            step("AND", all());
        } else if (operator == BitopOperator.ANDOR && !overwritesFirst) {
            step("OR", others);
            step("AND", List.of(target, first));
        } else if (operator == BitopOperator.ONE && others.size() <= 1) {
            step("XOR", all());
        } else if (operator.compareTo(BitopOperator.DIFF) >= 0) {
            effects.sendResult();
        }
    }

    private List<byte[]> all() {
        return Stream.concat(Stream.of(first), others.stream()).toList();
    }

    private void step(String operator, List<byte[]> sources) {
        effects.describe(
                "BITOP",
                Stream.concat(Stream.of(operator, target), sources.stream()).toArray());
    }
}

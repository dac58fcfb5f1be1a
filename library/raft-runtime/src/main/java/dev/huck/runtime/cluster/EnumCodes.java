package dev.huck.runtime.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.List;

/**
 * Maps enum constants to the byte codes that represent them in files and messages: a constant's code is its position in
 * a list. Constants may therefore be renamed and reordered in their enum, but a code is never reassigned.
 */
public final class EnumCodes<T> {
    /** The codes of the durability levels. */
    public static final EnumCodes<Durability> DURABILITY =
            new EnumCodes<>(List.of(Durability.LOW, Durability.MEDIUM, Durability.HIGH));

    /** The codes of a member's voting status. */
    public static final EnumCodes<VotingStatus> VOTING = new EnumCodes<>(List.of(
            VotingStatus.LEARNER,
            VotingStatus.JOINING,
            VotingStatus.VOTER,
            VotingStatus.INCOMING,
            VotingStatus.OUTGOING,
            VotingStatus.DEMOTED,
            VotingStatus.AWAITED,
            VotingStatus.LEAVING,
            VotingStatus.RETREATING));

    private final List<T> values;

    /**
     * Assigns codes to the constants, starting with 0.
     *
     * @param values in the order of their codes
     */
    public EnumCodes(List<T> values) {
        this.values = List.copyOf(values);
    }

    /** Returns the byte code that represents a constant. */
    public byte of(T value) {
        return (byte) values.indexOf(value);
    }

    /**
     * Returns the constant that a byte code represents.
     *
     * @param code any byte
     * @throws IllegalArgumentException when no constant has this code
     */
    public T value(byte code) {
        if (code < 0 || code >= values.size()) {
            throw new IllegalArgumentException("code " + code + " is not one of " + values);
        }
        return values.get(code);
    }
}

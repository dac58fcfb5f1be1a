package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.testkit.sim.world.SimRandom;

/**
 * Injects faults into the state machine of one node. Errors that a command returns on every node are not such faults.
 */
public interface StateMachineFaultInjector {
    /** Injects no faults. */
    StateMachineFaultInjector NONE = index -> {};

    /** The ways to corrupt a state machine's memory while it applies a command. */
    enum BitFlipTarget {
        /** No corruption. */
        NONE,
        /** Corrupts the value that the command changes, so both the result and the state are wrong. */
        VALUE,
        /** Corrupts another key's value, so no result is wrong until a command uses that key. */
        ELSEWHERE,
        /** Corrupts a value that no command uses, so only a comparison of the states finds it. */
        UNUSED,
        /** Corrupts only the command's result. */
        RESULT;

        /** Chooses a random kind of corruption. */
        public static BitFlipTarget draw(SimRandom random) {
            return switch (random.nextInt(3)) {
                case 0 -> VALUE;
                case 1 -> ELSEWHERE;
                default -> RESULT;
            };
        }
    }

    /**
     * Called in the middle of a command. May throw an {@link Error}, which is a fault of this node and not a result of
     * the command.
     *
     * @param index the index of the command's entry
     */
    void duringCommand(long index);

    /** Returns how to corrupt the memory now. */
    default BitFlipTarget flip(long position) {
        return BitFlipTarget.NONE;
    }

    /**
     * Called when a state machine returns a wrong result.
     *
     * @param position the position of the last command that the state machine has applied
     * @param isWrite true for the result of that command, which other nodes compute as well; false for a read
     */
    default void onWrongResult(RegisterMachine machine, long position, boolean isWrite) {}

    /** Whether the node runs a program that lacks one of the writes. */
    default boolean lacksCommand() {
        return false;
    }
}

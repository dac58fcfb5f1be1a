package dev.huck.raft.testkit.sim.machine;

import dev.huck.raft.testkit.sim.world.SimRandom;

/** Faults of an application, except for errors that its commands always return. */
public interface MachineTrouble {
    /** No faults. */
    MachineTrouble NONE = () -> {};

    /** The ways to corrupt a machine's memory while it applies a command. */
    enum Flip {
        /** No corruption. */
        NONE,
        /** The current value: both the result and the state are wrong. */
        VALUE,
        /** Another value: no result is wrong until a command uses it. */
        ELSEWHERE,
        /** Only the result. */
        RESULT;

        /** Chooses a corruption. */
        public static Flip draw(SimRandom random) {
            return switch (random.nextInt(3)) {
                case 0 -> VALUE;
                case 1 -> ELSEWHERE;
                default -> RESULT;
            };
        }
    }

    /**
     * Called in the middle of a command: may take time, or throw an {@link Error}, which is not a result of the
     * command.
     */
    void halfDone();

    /** Returns how to corrupt the memory now. */
    default Flip flip(long position) {
        return Flip.NONE;
    }

    /**
     * A machine returns a wrong result.
     *
     * @param machine the machine
     * @param position the last command that it has applied
     * @param isWrite whether it is the result of that command, which other nodes have as well; false for a read
     */
    default void wrong(SimMachine machine, long position, boolean isWrite) {}
}

package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.runtime.cluster.Configuration;

/** Holds the {@link StateChoice} as of the last applied command. Only the state machine thread changes it. */
public final class AppliedStateChoice {
    private volatile StateChoice choice;

    AppliedStateChoice(StateChoice choice) {
        this.choice = choice;
    }

    /** Thread-safe. */
    public StateChoice get() {
        return choice;
    }

    /** Applies a command of {@link StateChoice}, and returns whether it counts. */
    boolean apply(Command command, long index, Configuration configuration, long self) {
        StateChoice before = choice;
        long member = StateChoice.memberOf(command);
        if (member == 0 || configuration.member(member) != null) {
            choice = before.after(command, index, self);
        }
        return choice.number() > before.number();
    }

    /** A member that has left, or that belongs to the cluster of a backup, must not keep the others from serving. */
    void onConfiguration(Configuration configuration) {
        StateChoice before = choice;
        if (before.provisional() != 0 && configuration.member(before.provisional()) == null) {
            choice = before.withoutProvisional();
        }
    }
}

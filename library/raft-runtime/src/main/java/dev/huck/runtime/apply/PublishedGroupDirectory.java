package dev.huck.runtime.apply;

import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.machine.RestoreHold;

/**
 * The directory of groups that other threads see. It never reverts to an older version, although the state machine does
 * while it is rebuilt. Thread-safe.
 */
public final class PublishedGroupDirectory {
    private volatile GroupDirectory directory = GroupDirectory.EMPTY;
    private volatile Configuration.Settings settings = Configuration.Settings.DEFAULT;
    private volatile Configuration configuration = Configuration.EMPTY;
    private volatile RestoreHold.Status restoreHold = RestoreHold.Status.UNKNOWN;
    private volatile Runnable listener = () -> {};

    /** State machine thread only. */
    private long appliedIndex;

    public GroupDirectory get() {
        return directory;
    }

    /** Returns the settings that the cluster has agreed on, which new groups get too. */
    public Configuration.Settings settings() {
        return settings;
    }

    /** Returns whether the cluster waits for its release after a restore. Only the default group knows that. */
    public RestoreHold.Status restoreHold() {
        return restoreHold;
    }

    /** Sets the task that the state machine thread runs after each change. */
    public void onChange(Runnable task) {
        listener = task;
    }

    /** Publishes the directory of a state. State machine thread only. */
    void applied(ReplicatedState state) {
        if (state.index() < appliedIndex) {
            return;
        }
        appliedIndex = state.index();
        if (configuration.index() != state.configuration().index()) {
            configuration = state.configuration();
        }
        if (restoreHold != RestoreHold.Status.RELEASED && appliedIndex > 0) {
            restoreHold =
                    state.clients().restoreHold().isHeld() ? RestoreHold.Status.HELD : RestoreHold.Status.RELEASED;
        }
        GroupDirectory applied = state.clients().groups().get();
        if (!directory.isSame(applied)) {
            settings = state.configuration().settings();
            directory = applied;
            listener.run();
        }
    }
}

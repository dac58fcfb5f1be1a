package dev.huck.raft.core.replica.monitor;

import dev.huck.raft.api.admin.NodeEvent;
import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/**
 * Writes node events into Java Flight Recorder recordings, where they appear beside the garbage collections and pauses
 * that may have caused them.
 */
final class FlightRecorderEvents {
    private FlightRecorderEvents() {}

    /**
     * Records a node event. Without an active Flight Recorder no JFR event may be created, because the first one takes
     * the JVM 300 ms to prepare. Thread-safe.
     */
    static void record(NodeEvent event) {
        if (!FlightRecorder.isInitialized()) {
            return;
        }
        if (event instanceof NodeEvent.RoleChanged changed) {
            RoleChange written = new RoleChange();
            if (written.shouldCommit()) {
                written.role = changed.role().name();
                written.term = changed.term();
                written.leader = changed.leader().orElse("");
                written.commit();
            }
        } else if (event instanceof NodeEvent.SnapshotTaken taken) {
            SnapshotTaken written = new SnapshotTaken();
            written.index = taken.index();
            written.commit();
        } else if (event instanceof NodeEvent.SnapshotInstalled installed) {
            StateRestored written = new StateRestored();
            written.index = installed.index();
            written.commit();
        } else {
            Incident written = new Incident();
            if (written.shouldCommit()) {
                written.what = event.toString();
                written.commit();
            }
        }
    }

    /** The Flight Recorder event for a change of this node's role or of the leader. */
    @Name("huck.RoleChange")
    @Label("Role or leader changed")
    @Category("Huck")
    @StackTrace(false)
    static final class RoleChange extends Event {
        @Label("Role")
        String role = "";

        @Label("Term")
        long term;

        @Label("Leader")
        String leader = "";
    }

    @Name("huck.SnapshotTaken")
    @Label("Snapshot taken")
    @Category("Huck")
    @StackTrace(false)
    static final class SnapshotTaken extends Event {
        @Label("Last entry")
        long index;
    }

    @Name("huck.StateRestored")
    @Label("State replaced by a snapshot")
    @Category("Huck")
    @StackTrace(false)
    static final class StateRestored extends Event {
        @Label("Last entry")
        long index;
    }

    @Name("huck.Incident")
    @Label("Incident")
    @Description("Anything else that the node's listener is told")
    @Category("Huck")
    @StackTrace(false)
    static final class Incident extends Event {
        @Label("What")
        String what = "";
    }
}

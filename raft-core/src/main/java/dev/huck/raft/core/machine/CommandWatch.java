package dev.huck.raft.core.machine;

import dev.huck.raft.core.session.CommandId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names a committed command that does not end. It holds up every node, and does so again after a restart, so the
 * operator has to know which one it is.
 */
public final class CommandWatch {
    private static final Logger LOG = LoggerFactory.getLogger(CommandWatch.class);
    private static final long PATIENCE_SECONDS = 10;

    /** A packed {@link CommandId}; 0 for none. */
    private final AtomicLong running = new AtomicLong();

    // Only used by the thread that looks.
    private long seen;
    private long seenSince;
    private boolean isReported;

    /** A command begins. Machine stage. */
    public void begins(long index, int ordinal) {
        running.setRelease(new CommandId(index, ordinal).packed());
    }

    /** No command runs. Machine stage. */
    public void ends() {
        running.setRelease(0);
    }

    /** Logs the command that has been running for too long, once. Called now and then, by another stage. */
    public void look(long now) {
        long packed = running.get();
        if (packed != seen) {
            seen = packed;
            seenSince = now;
            isReported = false;
        }
        CommandId command = CommandId.unpacked(packed);
        if (command != null && !isReported && now - seenSince >= TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS)) {
            isReported = true;
            LOG.error(
                    "a command of entry {} has been running for {} s, and this node answers nothing meanwhile. If it does"
                            + " not end on any node, stop them all, and run on this one: huck-log force-config --before {}:{} DIR",
                    command.index(),
                    PATIENCE_SECONDS,
                    command.index(),
                    command.ordinal());
        }
    }
}

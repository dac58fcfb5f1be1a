package dev.huck.raft.testkit.sim.world;

import dev.huck.btree.stored.TableStoreError;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated operating system process: one run of a node, from its start to its death. Its scheduled events are
 * dropped when it dies.
 */
public final class SimProcess {
    private static final String TOO_OLD = "start it with the build that the others run";

    private final SimWorld world;
    private final SimHost host;
    private final int number;
    private final IoCrashInjector gate;
    private final Consumer<SimProcess> gaveUp;
    private final List<SimConnection> connections = new ArrayList<>();
    private @Nullable Gateway gateway;
    private @Nullable SimNodeHandle node;
    private @Nullable Machine machine;
    private boolean alive = true;
    private boolean hasWrongBuild;
    private boolean servesClients;
    private boolean stopping;
    private long diedAt = Long.MAX_VALUE;
    private final List<SimEvent> deferred = new ArrayList<>();
    private boolean paused;
    private long pausedAt;
    private boolean troubled;
    private boolean isDeathHandled;
    private Runnable broken = () -> {};
    private BooleanSupplier outdated = () -> false;
    private Runnable killed = () -> {};
    private boolean mayNeedSnapshots;

    /** This process, unless this object stands for one run of a replica in another process. */
    private final SimProcess owner;

    private String runningThread = "";
    /** The end of each thread's stall, by the thread's name. */
    private final Map<String, Long> stalls = new HashMap<>();

    /**
     * @param number a number that is unique in the simulation
     * @param died called when the process dies during an I/O operation, after it is marked as dead
     * @param gaveUp called when the node has stopped because no cluster accepted it
     */
    public SimProcess(
            SimWorld world, SimHost host, int number, Consumer<SimProcess> died, Consumer<SimProcess> gaveUp) {
        this.world = world;
        this.host = host;
        this.number = number;
        this.gaveUp = gaveUp;
        this.owner = this;
        this.gate = new IoCrashInjector(() -> {
            kill();
            died.accept(this);
        });
    }

    /**
     * Creates one run of a replica, from the opening of its folder to the closing. It has no events of its own, and dies
     * with its owner.
     */
    public SimProcess(SimProcess owner, SimHost folder, int number) {
        this.world = owner.world;
        this.host = folder;
        this.number = number;
        this.gaveUp = owner.gaveUp;
        this.owner = owner;
        this.gate = owner.gate;
    }

    /** Ends the run of a replica, while its owner goes on. */
    public void closeReplica() {
        alive = false;
    }

    /** Returns the name of the thread whose task runs now. */
    public String runningThread() {
        return owner.runningThread;
    }

    /** Keeps a thread from starting any task before the given time. */
    public void stall(String thread, long until) {
        owner.stalls.merge(thread, until, Math::max);
    }

    /** Returns for how much longer a thread is stalled. */
    public long stallNanos(String thread) {
        return stalls.isEmpty() ? 0 : Math.max(0, stalls.getOrDefault(thread, 0L) - world.now());
    }

    public SimHost host() {
        return host;
    }

    public int number() {
        return number;
    }

    public IoCrashInjector gate() {
        return gate;
    }

    public boolean isAlive() {
        return alive && owner.alive;
    }

    /** Marks the process as dead. None of its events happen from now on. */
    public void kill() {
        if (alive) {
            endPause();
            alive = false;
            diedAt = world.now();
            gate.shut();
            killed.run();
        }
    }

    /** Sets the action to run at the moment of the process's death. */
    public void onKill(Runnable action) {
        killed = action;
    }

    /** Records that the node may be asked for snapshots: by the operator, or by its followers. */
    public void allowSnapshots() {
        mayNeedSnapshots = true;
    }

    public boolean mayNeedSnapshots() {
        return mayNeedSnapshots;
    }

    /** Whether the process was still alive at this time, so that data due to leave then was really sent. */
    public boolean wasAliveAt(long time) {
        return time <= diedAt;
    }

    public boolean isPaused() {
        return paused;
    }

    /** Suspends the process. */
    public void pause() {
        paused = true;
        pausedAt = world.now();
    }

    private void endPause() {
        if (paused) {
            paused = false;
            host.paused(world.now() - pausedAt);
        }
    }

    /** Resumes the process. Delayed events happen now, in order: timers fire late, and all frames arrive at once. */
    public void resume() {
        endPause();
        List<SimEvent> late = List.copyOf(deferred);
        deferred.clear();
        late.forEach(world::resume);
    }

    /** Records that the process's death has been handled. Returns false if that was recorded before. */
    public boolean markDeathHandled() {
        boolean first = !isDeathHandled;
        isDeathHandled = true;
        return first;
    }

    /** Whether the process died during an I/O operation and its death has not been handled yet. */
    public boolean isDying() {
        return !alive && !isDeathHandled;
    }

    /** Delays an event until the process is resumed. */
    void defer(SimEvent event) {
        deferred.add(event);
    }

    long worldNanos(long ownNanos) {
        return host.worldNanos(ownNanos);
    }

    public void started(Gateway by) {
        this.gateway = by;
        this.servesClients = true;
    }

    @Nullable
    public Gateway gateway() {
        return gateway;
    }

    boolean servesClients() {
        return servesClients && gateway != null;
    }

    /** Whether the node's program lacks one of the writes. */
    public boolean hasWrongBuild() {
        return hasWrongBuild;
    }

    public void markWrongBuild() {
        hasWrongBuild = true;
    }

    public void stopClients() {
        servesClients = false;
    }

    public void transportClosed() {
        gateway = null;
        if (stopping || !alive) {
            return;
        }
        if (node == null) {
            return; // The node could not be opened. It reports the reason after it has closed all its resources.
        }
        if (hasDiskFailed() || host.hasDetectedDamage()) {
            stopAfterDiskFailure();
            return;
        }
        ConsensusView core = core();
        if (core == null || core.configuration().member(core.storeId()) != null) {
            // This runs in a separate event, because the node reports the reason only after it has stopped.
            world.scheduleAt(world.now(), SimEvent.EventType.CONTROL, host.number(), 0, null, this::stoppedByItself);
        } else {
            world.trace(host.number(), "gives up: it is no member");
            kill();
            gaveUp.accept(this);
        }
    }

    private void stoppedByItself() {
        if (!alive) {
            return; // The node could not be opened, and that failure was already handled.
        }
        String reason = reason();
        if (host.isReverted() && reason.contains("this directory is an old copy")) {
            world.trace(host.number(), "gives up: it is an old copy");
            kill();
            gaveUp.accept(this);
        } else if (reason.contains(TOO_OLD) && outdated.getAsBoolean()) {
            world.trace(host.number(), "gives up: its build is too old");
            kill();
            gaveUp.accept(this);
        } else {
            world.violated("node stays up", "n" + (host.number() + 1) + " stopped by itself: " + reason);
        }
    }

    private String reason() {
        if (node == null || node.node().status().role() != Role.SHUTDOWN) {
            return "the node reports no reason";
        }
        try {
            node.node().awaitClose();
            return "the node reports a normal shutdown";
        } catch (HuckException e) {
            return text(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted although the node had stopped", e);
        }
    }

    /** Records that a disk operation has failed, so the node is allowed to stop by itself. */
    public void markDiskFailed() {
        owner.troubled = true;
    }

    public boolean hasDiskFailed() {
        return owner.troubled;
    }

    /**
     * Sets the handler for a node that can't start because its build is older than the cluster's. The handler returns
     * false if that refusal is a violation.
     */
    public void onOutdated(BooleanSupplier allowed) {
        this.outdated = allowed;
    }

    /** Sets the action to run after the node has stopped by itself because its disk failed. */
    public void onDiskFailureStop(Runnable action) {
        this.broken = action;
    }

    private void stopAfterDiskFailure() {
        if (alive) {
            world.trace(host.number(), hasDiskFailed() ? "stops: its disk failed" : "stops: its disk is damaged");
            kill();
            broken.run();
        }
    }

    /** Records that the node was asked to stop. */
    public void stopping() {
        stopping = true;
    }

    public boolean isStopping() {
        return stopping;
    }

    public void opened(SimNodeHandle running) {
        this.node = running;
        host.started();
    }

    @Nullable
    public SimNodeHandle node() {
        return node;
    }

    @Nullable
    public ConsensusView core() {
        return node == null ? null : node.core();
    }

    public Machine machine(Machine fresh) {
        machine = fresh;
        return fresh;
    }

    /** Returns the node's current state machine, or one that it wraps, if that has a type. */
    public <T> Optional<T> machineAs(Class<T> type) {
        return machine == null ? Optional.empty() : machine.capability(type);
    }

    public List<SimConnection> connections() {
        return connections;
    }

    /**
     * Runs some of the node's code. An exception counts as a violation, unless it is the simulated crash of the
     * process.
     */
    public void run(String where, Runnable code) {
        runningThread = where;
        try {
            code.run();
        } catch (SimulatedCrash e) {
            // The process is dead, so none of its code runs again.
        } catch (Throwable e) {
            failed(where, e);
        }
    }

    /** Handles an exception thrown by a node's task. */
    void failed(String thread, Throwable cause) {
        if (thread.equals("open") && cause instanceof HuckException && (hasDiskFailed() || host.isRotten())) {
            world.trace(host.number(), "can't start: " + cause.getMessage());
            markDiskFailed();
            stopAfterDiskFailure();
            return;
        }
        if ((thread.equals("machine") || thread.startsWith("group-machine"))
                && (cause instanceof HuckException.StorageFailed || cause instanceof TableStoreError)
                && hasDiskFailed()
                && node != null) {
            run("failure handler", node::abort); // The store of a state on disk has failed.
            return;
        }
        if (hasWrongBuild && String.valueOf(cause.getMessage()).contains("this program can't read the command")) {
            world.trace(host.number(), "gives up: its program lacks a command");
            kill();
            gaveUp.accept(this);
            return;
        }
        if (thread.equals("open") && isBuildTooOld(cause) && outdated.getAsBoolean()) {
            world.trace(host.number(), "can't start: its build is too old");
            kill();
            gaveUp.accept(this);
            return;
        }
        world.violated("node stays up", "n" + (host.number() + 1) + " " + thread + " threw " + text(cause));
    }

    private static boolean isBuildTooOld(Throwable cause) {
        return cause instanceof HuckException.StartFailed
                && String.valueOf(cause.getMessage()).contains(TOO_OLD);
    }

    @SuppressWarnings("ReferenceEquality")
    private static String text(Throwable cause) {
        StringBuilder text = new StringBuilder();
        for (Throwable each = cause; each != null; each = each.getCause()) {
            text.append(each == cause ? "" : " because of ").append(each);
            StackTraceElement[] frames = each.getStackTrace();
            for (int i = 0; i < Math.min(frames.length, 5); i++) {
                text.append(" < ")
                        .append(frames[i].getClassName().replaceFirst(".*\\.", ""))
                        .append('.')
                        .append(frames[i].getMethodName())
                        .append(':')
                        .append(frames[i].getLineNumber());
            }
        }
        return text.toString();
    }
}

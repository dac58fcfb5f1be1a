package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.core.check.CoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of a node from start to death. Its planned events die with it. */
public final class SimProcess {
    private static final String TOO_OLD = "start it with the build that the others run";

    private final SimWorld world;
    private final SimHost host;
    private final int number;
    private final IoGate gate;
    private final Consumer<SimProcess> gaveUp;
    private final List<SimConnection> connections = new ArrayList<>();
    private @Nullable Gateway gateway;
    private @Nullable NodeHandle node;
    private @Nullable Machine machine;
    private boolean alive = true;
    private boolean servesClients;
    private boolean stopping;
    private long diedAt = Long.MAX_VALUE;
    private final List<SimEvent> deferred = new ArrayList<>();
    private boolean paused;
    private long pausedAt;
    private boolean troubled;
    private boolean buried;
    private Runnable broken = () -> {};
    private BooleanSupplier outdated = () -> false;

    /**
     * Creates a process.
     *
     * @param world the world it runs in
     * @param host its machine
     * @param number unique in the world
     * @param died called when it dies during an I/O operation, after it is marked as dead
     * @param gaveUp called when its node has ended because no cluster accepted it
     */
    public SimProcess(
            SimWorld world, SimHost host, int number, Consumer<SimProcess> died, Consumer<SimProcess> gaveUp) {
        this.world = world;
        this.host = host;
        this.number = number;
        this.gaveUp = gaveUp;
        this.gate = new IoGate(() -> {
            kill();
            died.accept(this);
        });
    }

    public SimHost host() {
        return host;
    }

    public int number() {
        return number;
    }

    public IoGate gate() {
        return gate;
    }

    public boolean isAlive() {
        return alive;
    }

    /** Marks the process as dead. None of its events happen from now on. */
    public void kill() {
        if (alive) {
            endPause();
            alive = false;
            diedAt = world.now();
            gate.shut();
        }
    }

    /** Whether data that was due to leave at this time was really sent. */
    public boolean livedAt(long time) {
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

    /** Notes that its machine was taken away. Returns false if that was noted before. */
    public boolean bury() {
        boolean first = !buried;
        buried = true;
        return first;
    }

    /** Whether it died during an operation and its disk has not been handled yet. */
    public boolean isDying() {
        return !alive && !buried;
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

    public void stopClients() {
        servesClients = false;
    }

    public void transportClosed() {
        gateway = null;
        if (stopping || !alive) {
            return;
        }
        if (node == null) {
            return; // Notes that the node could not be opened. It reports the reason after it has closed everything.
        }
        if (isTroubled() || host.hasMetDamage()) {
            breakDown();
            return;
        }
        CoreView core = core();
        if (core == null || core.configuration().member(core.storeId()) != null) {
            // In a separate event, because the node reports the reason only after its end.
            world.plan(world.now(), SimEvent.Kind.CONTROL, host.number(), 0, null, this::stoppedByItself);
        } else {
            world.trace(host.number(), "gives up: it is no member");
            kill();
            gaveUp.accept(this);
        }
    }

    private void stoppedByItself() {
        if (!alive) {
            return; // Whether the node could not be opened and that was handled.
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
            return "it does not say why";
        }
        try {
            node.node().awaitClose();
            return "it says that all is well";
        } catch (HuckException e) {
            return text(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("it had ended", e);
        }
    }

    /** Notes that a disk operation has failed, so the node may stop by itself. */
    public void troubled() {
        troubled = true;
    }

    public boolean isTroubled() {
        return troubled;
    }

    /**
     * Called when its node can't start because its build is older than the cluster's. Returns false if that must not
     * happen.
     */
    public void onOutdated(BooleanSupplier allowed) {
        this.outdated = allowed;
    }

    /** Sets what happens after the node has stopped by itself because its disk failed. */
    public void onBroken(Runnable action) {
        this.broken = action;
    }

    private void breakDown() {
        if (alive) {
            world.trace(host.number(), isTroubled() ? "stops: its disk failed" : "stops: its disk is damaged");
            kill();
            broken.run();
        }
    }

    /** Notes that the node was asked to stop. */
    public void stopping() {
        stopping = true;
    }

    public boolean isStopping() {
        return stopping;
    }

    public void opened(NodeHandle running) {
        this.node = running;
        host.started();
    }

    @Nullable
    public NodeHandle node() {
        return node;
    }

    @Nullable
    public CoreView core() {
        return node == null ? null : node.core();
    }

    public Machine machine(Machine fresh) {
        machine = fresh;
        return fresh;
    }

    /** The newest state machine of the node. */
    @Nullable
    public Machine machine() {
        return machine;
    }

    public List<SimConnection> connections() {
        return connections;
    }

    /** Runs some of the node's code. An exception is a violated invariant, unless the process died. */
    public void run(String where, Runnable code) {
        try {
            code.run();
        } catch (SimulatedCrash e) {
            // The process is dead, so nothing of it will run.
        } catch (Throwable e) {
            failed(where, e);
        }
    }

    /** Reports an exception of a node's task. */
    void failed(String stage, Throwable cause) {
        if (stage.equals("open") && cause instanceof HuckException && (isTroubled() || host.isRotten())) {
            world.trace(host.number(), "can't start: " + cause.getMessage());
            troubled();
            breakDown();
            return;
        }
        if (stage.equals("open") && isBuildTooOld(cause) && outdated.getAsBoolean()) {
            world.trace(host.number(), "can't start: its build is too old");
            kill();
            gaveUp.accept(this);
            return;
        }
        world.violated("node stays up", "n" + (host.number() + 1) + " " + stage + " threw " + text(cause));
    }

    private static boolean isBuildTooOld(Throwable cause) {
        return cause instanceof HuckException.StartFailed
                && String.valueOf(cause.getMessage()).contains(TOO_OLD);
    }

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

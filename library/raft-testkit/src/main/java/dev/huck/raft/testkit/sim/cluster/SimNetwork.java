package dev.huck.raft.testkit.sim.cluster;

import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimEvent.EventType;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimRandom;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Delivers frames between simulated hosts, and injects faults: frames arrive late, never, twice, out of order, damaged,
 * or again much later. Each direction of a link can be cut separately.
 */
public final class SimNetwork {
    /** Records that a host has moved to a new address. */
    void moved(SimHost host, String from) {
        byAddress.remove(from, host);
        byAddress.put(host.address(), host);
    }

    /** Observes every frame that is sent. */
    interface SendObserver {
        void sent(SimProcess from, byte[] frame);
    }

    /** Observes every frame that is received. */
    interface ReceiveObserver {
        void heard(SimProcess by, SimProcess from, byte[] frame, long left);
    }

    private static final int MAX_OLD_FRAMES = 64;
    private static final long RECONNECT_NANOS = 50_000_000L;

    private final SimWorld world;
    private final Map<String, SimHost> byAddress = new HashMap<>();
    private final SimRandom random;
    private final boolean[][] cut;
    private final long[][] lastArrival;
    private final long[][] clogged;
    private final boolean[][] isolated;
    /** Frames that have left before this time are lost, because the receiver has closed their link. */
    private final long[][] reconnectedAt;
    /** Until when the default group's frames to each host are lost. */
    private final long[] laggingUntil;
    /** Old frames by target host, to be replayed later. */
    private final List<byte[]>[] old;

    private final CRC32C checksum = new CRC32C();
    private final SimulationRunProfile profile;
    private final StateMachineCorruptionFault corruption;
    private @Nullable SendObserver sendObserver;
    private @Nullable ReceiveObserver receiveObserver;
    private @Nullable BiConsumer<SimHost, SimHost> chunkObserver;
    private long minChunkOffset;
    private boolean faultsEnded;

    /**
     * @param corruption decides whether a frame contains corrupted state and must be dropped
     */
    SimNetwork(
            SimWorld world, List<SimHost> hosts, SimulationRunProfile profile, StateMachineCorruptionFault corruption) {
        this.corruption = corruption;
        this.world = world;
        this.profile = profile;
        this.random = world.random("network");
        this.cut = new boolean[hosts.size()][hosts.size()];
        this.lastArrival = new long[hosts.size()][hosts.size()];
        this.isolated = new boolean[hosts.size()][hosts.size()];
        this.clogged = new long[hosts.size()][hosts.size()];
        this.reconnectedAt = new long[hosts.size()][hosts.size()];
        this.laggingUntil = new long[hosts.size()];
        this.old = newArray(hosts.size());
        hosts.forEach(host -> byAddress.put(host.address(), host));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // arrays of generic types can't be created otherwise
    private static List<byte[]>[] newArray(int size) {
        List<byte[]>[] made = new List[size];
        for (int i = 0; i < size; i++) {
            made[i] = new ArrayList<>();
        }
        return made;
    }

    void sendObserver(SendObserver listener) {
        this.sendObserver = listener;
    }

    void receiveObserver(ReceiveObserver listener) {
        this.receiveObserver = listener;
    }

    /** Reports the sender and the receiver of the next chunk of a snapshot that begins at or after an offset. */
    public void onNextChunk(long minOffset, BiConsumer<SimHost, SimHost> listener) {
        this.minChunkOffset = minOffset;
        this.chunkObserver = listener;
    }

    /** Cuts or restores one direction of a link. */
    public void cut(int from, int to, boolean isCut) {
        cut[from][to] = isCut;
    }

    /** Cuts a link in both directions, forever. */
    void isolate(int one, int other) {
        isolated[one][other] = true;
        isolated[other][one] = true;
        cut[one][other] = true;
        cut[other][one] = true;
    }

    /** Blocks one direction of a link for a while. Frames sent meanwhile arrive afterwards. */
    public void clog(int from, int to, long until) {
        clogged[from][to] = Math.max(clogged[from][to], until);
    }

    /** Loses the default group's frames to a host for a while, and no other frames. */
    public void cutDefaultGroup(SimHost to, long until) {
        laggingUntil[to.number()] = Math.max(laggingUntil[to.number()], until);
    }

    /** Restores all links and ends all network faults. */
    void heal() {
        for (int from = 0; from < cut.length; from++) {
            for (int to = 0; to < cut.length; to++) {
                cut[from][to] = isolated[from][to];
            }
        }
        faultsEnded = true;
    }

    void send(SimProcess sender, String address, byte[] frame) {
        if (sendObserver != null) {
            sendObserver.sent(sender, frame);
        }
        SimHost target = byAddress.get(address);
        if (target == null) {
            return;
        }
        int from = sender.host().number();
        int to = target.number();
        if (cut[from][to]
                || (world.now() < laggingUntil[to] && SimFrames.groupOf(frame) == 0)
                || (!faultsEnded && profile.happens(random, SimFaultKind.LOSS))
                || corruption.wouldSpread(sender, frame)) {
            if (world.isTraced()) {
                world.trace(from, "loses to n" + (to + 1) + " " + FrameFormatter.describe(frame));
            }
            return;
        }
        if (world.isTraced()) {
            world.trace(from, "sends to n" + (to + 1) + " " + FrameFormatter.describe(frame));
        }
        scheduleDelivery(sender, target, frame);
        if (!faultsEnded) {
            injectFaults(sender, target, frame);
        }
    }

    private void injectFaults(SimProcess sender, SimHost target, byte[] frame) {
        BiConsumer<SimHost, SimHost> waiting = chunkObserver;
        InstallSnapshot chunk = waiting == null ? null : SimFrames.chunkOf(frame);
        if (waiting != null && chunk != null && chunk.offset() >= minChunkOffset) {
            chunkObserver = null;
            waiting.accept(sender.host(), target);
        }
        if (profile.happens(random, SimFaultKind.DUPLICATE)) {
            scheduleDelivery(sender, target, frame);
        }
        if (profile.happens(random, SimFaultKind.DAMAGE)) {
            byte[] damaged = frame.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            scheduleDelivery(sender, target, damaged);
        }
        if (profile.happens(random, SimFaultKind.STRANGER)
                && target.hasJoined()
                && SimFrames.groupOf(frame) != SimFrames.HEALTH) {
            scheduleDelivery(null, target, ForeignClusterFrameFactory.frame(frame, random));
        }
        double replays = profile.rate(SimFaultKind.REPLAY);
        if (replays > 0 || profile.rate(SimFaultKind.GHOSTS) > 0) {
            int to = target.number();
            keep(to, frame);
            if (profile.happens(random, SimFaultKind.REPLAY)) {
                scheduleDelivery(null, target, old[to].get(random.nextInt(old[to].size())));
            }
        }
    }

    private void keep(int to, byte[] frame) {
        List<byte[]> kept = old[to];
        if (kept.size() < MAX_OLD_FRAMES) {
            kept.add(frame);
            return;
        }
        // Kept frames are rarely replaced, so that some of them get very old.
        int place = random.nextInt(8 * MAX_OLD_FRAMES);
        if (place < MAX_OLD_FRAMES) {
            kept.set(place, frame);
        }
    }

    /**
     * Delivers old frames to a host again.
     *
     * @param within the maximum delay in nanoseconds
     */
    public void replay(SimHost target, long within) {
        for (byte[] frame : List.copyOf(old[target.number()])) {
            world.scheduleIn(random.nextLong(within), EventType.FAULT, 4, () -> {
                if (!faultsEnded) {
                    scheduleDelivery(null, target, frame);
                }
            });
        }
    }

    private void scheduleDelivery(@Nullable SimProcess sender, SimHost target, byte[] frame) {
        long left = world.now();
        long arrival = left + profile.minDelay + random.exponential(profile.meanDelay);
        if (!faultsEnded && profile.happens(random, SimFaultKind.DELAY)) {
            arrival += random.nextLong(20 * profile.meanDelay + 100_000_000L);
        } else if (sender != null && !profile.happens(random, SimFaultKind.REORDER)) {
            int from = sender.host().number();
            arrival = Math.max(arrival, lastArrival[from][target.number()] + 1);
            lastArrival[from][target.number()] = arrival;
        }
        if (sender != null) {
            arrival = Math.max(arrival, clogged[sender.host().number()][target.number()]);
        }
        checksum.reset();
        checksum.update(frame, 0, frame.length);
        world.scheduleAt(arrival, EventType.FRAME, target.number(), checksum.getValue(), null, () -> {
            if (sender == null || sender.wasAliveAt(left)) {
                arrive(sender, target, frame, left);
            }
        });
    }

    private void arrive(@Nullable SimProcess sender, SimHost target, byte[] frame, long left) {
        SimProcess process = target.process();
        if (process == null || !process.isAlive()) {
            return;
        }
        if (process.isPaused()) {
            world.scheduleAt(
                    world.now(),
                    EventType.FRAME,
                    target.number(),
                    0,
                    process,
                    () -> arrive(sender, target, frame, left));
            return;
        }
        Gateway gateway = process.gateway();
        if (gateway == null
                || (sender != null && left < reconnectedAt[sender.host().number()][target.number()])) {
            return;
        }
        if (world.isTraced()) {
            world.trace(target.number(), "gets " + FrameFormatter.describe(frame));
        }
        if (sender != null && receiveObserver != null) {
            receiveObserver.heard(process, sender, frame, left);
        }
        process.run("network", () -> {
            if (!gateway.received(frame, address -> {}) && sender != null && profile.hasGroups) {
                closeLink(sender.host(), target, frame);
            }
        });
    }

    /** Loses the frames that other nodes have sent to a host so far. */
    void closeLinksTo(SimHost host) {
        for (long[] links : reconnectedAt) {
            links[host.number()] = world.now() + 1;
        }
    }

    /** A transport gives up a link that has led to the wrong node, and all groups lose their frames on that link. */
    private void closeLink(SimHost from, SimHost to, byte[] frame) {
        world.trace(to.number(), "closes the link from n" + (from.number() + 1));
        reconnectedAt[from.number()][to.number()] = world.now() + RECONNECT_NANOS;
        if (SimFrames.groupOf(frame) != 0) {
            world.violated(
                    "a stale frame closes no link",
                    to.nodeId() + " closes the link from " + from.nodeId() + " because of a frame "
                            + FrameFormatter.describe(frame));
        }
    }
}

package dev.huck.raft.core.consensus;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.SessionLimits;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Several consensus cores in one thread, for scripted tests: messages wait until the test delivers them, fake disks
 * keep the written entries, and time stands still until the test advances it.
 */
final class ScriptedRaftCluster {
    static final long MILLIS = 1_000_000L;
    static final Settings SETTINGS =
            new Settings(Durability.HIGH, 100 * MILLIS, 600 * MILLIS, 1200 * MILLIS, 100, SessionLimits.DEFAULT);

    /** The duration of a leader lease: 0.9 times the minimum election timeout. */
    static final long LEASE = 540 * MILLIS;

    /** What an entry costs in addition to its payload. */
    static final int ENTRY_OVERHEAD_BYTES = new LogEntry(1, 1, new byte[0]).cost();

    final TreeMap<Long, ScriptedNode> hosts = new TreeMap<>();
    final ArrayDeque<RaftMessage> network = new ArrayDeque<>();
    final Set<Long> cutOff = new HashSet<>();
    /** The nodes whose timers do not fire, as if their processes were paused. */
    final Set<Long> frozen = new HashSet<>();

    Predicate<RaftMessage> drop = message -> false;
    ConsensusLimits limits =
            new ConsensusLimits(4096, 64 << 10, 64, 1 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, 0, 1024);
    long now = 1000 * MILLIS;
    private long batches;

    /** One node's fake disk and consensus core. */
    final class ScriptedNode {
        final long id;
        HardState hardState = new HardState(1, 0);
        final ArrayList<LogEntry> disk = new ArrayList<>();
        LogPosition base = LogPosition.START;
        LogPosition snapshot = LogPosition.START;
        Configuration snapshotConfiguration = Configuration.EMPTY;
        final List<LogEntry> applied = new ArrayList<>();
        final List<RaftEffect> recordedEffects = new ArrayList<>();
        final ArrayDeque<RaftEffect.Persist> unwritten = new ArrayDeque<>();
        final ArrayDeque<RaftEffect.SendAfterPersist> held = new ArrayDeque<>();
        boolean slowDisk;
        /** Whether the state machine accepts entries but never applies them. */
        boolean stuckMachine;
        /** Whether reads from the log store are only recorded, for the test to answer. */
        boolean slowReads;

        DataLossCause loss = DataLossCause.NONE;
        private boolean ending;
        private boolean repairEnding;
        /** The intact entries that were truncated from a damaged log. */
        final List<LogEntry> salvagedEntries = new ArrayList<>();

        @Nullable
        SalvagedTail salvagedTail;

        @Nullable
        Raft raft;

        ScriptedNode(long id) {
            this.id = id;
        }

        void start() {
            RaftStateLoader initial =
                    new RaftStateLoader(id, hardState, snapshot, snapshotConfiguration, 0, base, limits);
            initial.markRecovering(loss);
            disk.forEach(initial::load);
            if (salvagedTail != null) {
                initial.setSalvagedTail(salvagedTail);
            }
            applied.removeIf(entry -> entry.index() > snapshot.index());
            raft = initial.start(limits, new SplittableRandom(id), now);
            drain();
        }

        void crash() {
            raft = null;
            ending = false;
            repairEnding = false;
            unwritten.clear();
            held.clear();
        }

        /** Simulates a power loss, in which the node loses the last entries of its log. */
        void losePower(int entries) {
            crash();
            for (int i = 0; i < entries; i++) {
                disk.remove(disk.size() - 1);
            }
            loss = DataLossCause.POWER;
        }

        /**
         * Stops the node and damages these entries: the log is truncated before the first of them, and the intact
         * entries after it are salvaged.
         */
        void damage(Long... indexes) {
            crash();
            List<Long> damaged = List.of(indexes);
            LogEntry last = disk.get(disk.size() - 1);
            int cut = (int) (damaged.get(0) - disk.get(0).index());
            List<LogEntry> behind = disk.subList(cut, disk.size());
            LogPosition before = cut == 0
                    ? base
                    : new LogPosition(
                            disk.get(cut - 1).index(), disk.get(cut - 1).term());
            SalvagedTail left = new SalvagedTail(before, new LogPosition(last.index(), last.term()));
            behind.stream().filter(entry -> !damaged.contains(entry.index())).forEach(entry -> {
                salvagedEntries.add(entry);
                left.add(entry);
            });
            behind.clear();
            salvagedTail = left;
        }

        Raft runningRaft() {
            if (raft == null) {
                throw new AssertionError("host " + id + " is down");
            }
            return raft;
        }

        void step(RaftEvent event) {
            runningRaft().step(now, event);
            drain();
        }

        void drain() {
            for (RaftEffect effect : runningRaft().effects()) {
                if (effect instanceof RaftEffect.Send send) {
                    network.add(send.message());
                } else if (effect instanceof RaftEffect.SendAfterPersist after) {
                    held.add(after);
                } else if (effect instanceof RaftEffect.Persist persist) {
                    unwritten.add(persist);
                } else if (effect instanceof RaftEffect.Apply apply) {
                    if (!stuckMachine) {
                        applied.addAll(apply.entries());
                        step(new RaftEvent.Applied(
                                apply.entries().get(apply.entries().size() - 1).index()));
                    }
                } else if (effect instanceof RaftEffect.ReadEntries read && !slowReads) {
                    step(new RaftEvent.EntriesRead(
                            read.token(),
                            disk.stream().filter(e -> e.index() >= read.from()).toList()));
                } else if (effect instanceof RaftEffect.ReadSalvagedTail read) {
                    // Return the salvaged entries up to the first gap.
                    List<LogEntry> found = new ArrayList<>();
                    salvagedEntries.stream()
                            .filter(e -> e.index() == read.from() + found.size())
                            .forEach(found::add);
                    step(new RaftEvent.SalvagedTailRead(read.token(), found));
                } else if (effect instanceof RaftEffect.EndLogRepair) {
                    repairEnding = true;
                } else if (effect instanceof RaftEffect.EndRecovery) {
                    ending = true;
                    recordedEffects.add(effect);
                } else {
                    recordedEffects.add(effect);
                }
            }
            if (!slowDisk) {
                write();
            }
        }

        /** Writes and syncs all pending writes. */
        void write() {
            while (!unwritten.isEmpty()) {
                RaftEffect.Persist persist = unwritten.removeFirst();
                if (persist.hardState() != null) {
                    hardState = persist.hardState();
                }
                LogPosition reset = persist.reset();
                if (reset != null) {
                    disk.clear();
                    base = reset;
                }
                if (persist.truncateFrom() > 0) {
                    disk.removeIf(e -> e.index() >= persist.truncateFrom());
                }
                disk.addAll(persist.entries());
                if (persist.compactThrough() > 0) {
                    base = new LogPosition(persist.compactThrough(), termOnDisk(persist.compactThrough()));
                    disk.removeIf(e -> e.index() <= persist.compactThrough());
                }
                while (!held.isEmpty() && held.getFirst().sequence() <= persist.sequence()) {
                    network.add(held.removeFirst().message());
                }
                step(new RaftEvent.Synced(persist.sequence()));
                step(new RaftEvent.Persisted(persist.sequence()));
            }
            if (repairEnding) {
                repairEnding = false;
                salvagedTail = null;
                step(new RaftEvent.LogRepaired());
            }
            if (ending) {
                ending = false;
                loss = DataLossCause.NONE;
                step(new RaftEvent.Recovered());
            }
        }

        private long termOnDisk(long index) {
            return disk.stream()
                    .filter(e -> e.index() == index)
                    .findFirst()
                    .orElseThrow()
                    .term();
        }

        <E extends RaftEffect> List<E> effectsOfType(Class<E> kind) {
            return recordedEffects.stream()
                    .filter(kind::isInstance)
                    .map(kind::cast)
                    .toList();
        }

        /** Returns the names of the commands that this node has applied. */
        List<String> commands() {
            List<String> names = new ArrayList<>();
            for (LogEntry entry : applied) {
                if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.COMMANDS) {
                    LogEntryCodec.commands(entry.payload()).forEach(c -> names.add(c.name()));
                }
            }
            return names;
        }
    }

    /** Creates nodes 1 to n, all voters, with the configuration as their first entry; no node is started. */
    static ScriptedRaftCluster of(int voters) {
        ScriptedRaftCluster cluster = new ScriptedRaftCluster();
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= voters; id++) {
            members.add(member(id, VotingStatus.VOTER));
        }
        LogEntry first = new LogEntry(1, 1, LogEntryCodec.configuration(0, new Configuration(1, members, SETTINGS)));
        for (long id = 1; id <= voters; id++) {
            cluster.add(id).disk.add(first);
        }
        return cluster;
    }

    static Member member(long id, VotingStatus voting) {
        return new Member(id, "n" + id, "host:" + id, voting, SupportedVersions.CURRENT);
    }

    ScriptedNode add(long id) {
        ScriptedNode host = new ScriptedNode(id);
        hosts.put(id, host);
        return host;
    }

    ScriptedNode host(long id) {
        ScriptedNode host = hosts.get(id);
        if (host == null) {
            throw new AssertionError("no host " + id);
        }
        return host;
    }

    ScriptedRaftCluster start() {
        hosts.values().forEach(ScriptedNode::start);
        return this;
    }

    /** Delivers all messages in flight, and all messages that they cause. */
    void deliverAll() {
        int budget = 100_000;
        while (!network.isEmpty()) {
            deliver(network.removeFirst());
            if (--budget == 0) {
                throw new AssertionError("messages never end");
            }
        }
    }

    void deliver(RaftMessage message) {
        ScriptedNode to = hosts.get(message.to());
        boolean cut = cutOff.contains(message.from()) || cutOff.contains(message.to());
        if (to != null && to.raft != null && !cut && !drop.test(message)) {
            to.step(new RaftEvent.MessageReceived(message));
        }
    }

    /**
     * Stops dropping messages, and returns a one-element array that always holds the send time of the newest delivered
     * append.
     */
    long[] trackHeartbeats() {
        long[] at = {0};
        drop = message -> {
            if (message instanceof RaftMessage.Append) {
                at[0] = now; // The message is delivered before time advances, so this is also its send time.
            }
            return false;
        };
        return at;
    }

    /** Lets time pass in small steps, delivering all messages in between. */
    void run(long millis) {
        for (long i = 0; i < millis; i += 10) {
            tick();
            deliverAll();
        }
    }

    /** Advances time by ten milliseconds without delivering any message. */
    void tick() {
        now += 10 * MILLIS;
        for (ScriptedNode host : hosts.values()) {
            if (host.raft != null && !frozen.contains(host.id) && now >= host.raft.deadline()) {
                host.raft.wake(now);
                host.drain();
            }
        }
    }

    /** Advances time until a node that is not cut off is leader, and returns that node. */
    ScriptedNode elect() {
        for (int i = 0; i < 1000; i++) {
            run(10);
            for (ScriptedNode host : hosts.values()) {
                if (host.raft != null && host.raft.role() == Role.LEADER && !cutOff.contains(host.id)) {
                    run(150);
                    return host;
                }
            }
        }
        throw new AssertionError("no leader after ten seconds");
    }

    void propose(ScriptedNode host, String name) {
        host.step(new RaftEvent.Propose(++batches, List.of(Command.of(name)), now, 7, null));
    }

    /** Proposes the command "x" in an entry that is padded to exactly this {@link LogEntry#cost}. */
    void proposeBytes(ScriptedNode host, int cost) {
        List<Command> commands = List.of(Command.of("x"));
        byte[] payload = Arrays.copyOf(LogEntryCodec.commands(0, 0, commands), cost - ENTRY_OVERHEAD_BYTES);
        host.step(new RaftEvent.Propose(++batches, commands, now, 7, payload));
    }

    /**
     * Requests a change of voters, and delivers messages only until the leader has appended the joint configuration.
     */
    void proposeChange(ScriptedNode leader, ConfigurationChange change) {
        leader.step(new RaftEvent.ChangeMembers(1, change));
        while (!leader.runningRaft().configuration().isJoint()) {
            deliver(network.removeFirst());
        }
    }

    Map<Long, List<String>> commands() {
        Map<Long, List<String>> all = new TreeMap<>();
        hosts.forEach((id, host) -> all.put(id, host.commands()));
        return all;
    }
}

package dev.huck.raft.core.consensus;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Configuration.Settings;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.cluster.Member.Versions;
import dev.huck.raft.core.cluster.SessionBounds;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Remnant;
import dev.huck.raft.core.message.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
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
final class CoreCluster {
    static final long MILLIS = 1_000_000L;
    static final Settings SETTINGS =
            new Settings(Durability.HIGH, 100 * MILLIS, 600 * MILLIS, 1200 * MILLIS, 100, SessionBounds.DEFAULT);

    /** The duration of a leader lease: 0.9 times the minimum election timeout. */
    static final long LEASE = 540 * MILLIS;

    final TreeMap<Long, Host> hosts = new TreeMap<>();
    final ArrayDeque<Message> network = new ArrayDeque<>();
    final Set<Long> cutOff = new HashSet<>();
    /** The nodes whose timers do not fire, as if their processes were paused. */
    final Set<Long> frozen = new HashSet<>();

    Predicate<Message> drop = message -> false;
    Limits limits = new Limits(4096, 64 << 10, 64, 1 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, 0, 1024);
    long now = 1000 * MILLIS;
    private long batches;

    /** One node's fake disk and consensus core. */
    final class Host {
        final long id;
        HardState hardState = new HardState(1, 0);
        final ArrayList<LogEntry> disk = new ArrayList<>();
        LogPosition base = LogPosition.START;
        LogPosition snapshot = LogPosition.START;
        Configuration snapshotConfiguration = Configuration.EMPTY;
        final List<LogEntry> applied = new ArrayList<>();
        final List<Effect> notable = new ArrayList<>();
        final ArrayDeque<Effect.Persist> unwritten = new ArrayDeque<>();
        final ArrayDeque<Effect.SendAfter> held = new ArrayDeque<>();
        boolean slowDisk;
        /** Whether the state machine accepts entries but never applies them. */
        boolean stuckMachine;

        Loss loss = Loss.NONE;
        private boolean ending;
        private boolean mended;
        /** The intact entries that were truncated from a damaged log. */
        final List<LogEntry> whole = new ArrayList<>();

        @Nullable
        Remnant remnant;

        @Nullable
        Raft raft;

        Host(long id) {
            this.id = id;
        }

        void start() {
            InitialState initial = new InitialState(id, hardState, snapshot, snapshotConfiguration, 0, base, limits);
            initial.recovering(loss);
            disk.forEach(initial::load);
            if (remnant != null) {
                initial.cutOff(remnant);
            }
            applied.removeIf(entry -> entry.index() > snapshot.index());
            raft = initial.start(limits, new SplittableRandom(id), now);
            drain();
        }

        void crash() {
            raft = null;
            ending = false;
            mended = false;
            unwritten.clear();
            held.clear();
        }

        /** Simulates a power loss, in which the node loses the last entries of its log. */
        void losePower(int entries) {
            crash();
            for (int i = 0; i < entries; i++) {
                disk.remove(disk.size() - 1);
            }
            loss = Loss.POWER;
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
            Remnant left = new Remnant(before, new LogPosition(last.index(), last.term()));
            behind.stream().filter(entry -> !damaged.contains(entry.index())).forEach(entry -> {
                whole.add(entry);
                left.add(entry);
            });
            behind.clear();
            remnant = left;
        }

        Raft up() {
            if (raft == null) {
                throw new AssertionError("host " + id + " is down");
            }
            return raft;
        }

        void step(Event event) {
            up().step(now, event);
            drain();
        }

        void drain() {
            for (Effect effect : up().effects()) {
                if (effect instanceof Effect.Send send) {
                    network.add(send.message());
                } else if (effect instanceof Effect.SendAfter after) {
                    held.add(after);
                } else if (effect instanceof Effect.Persist persist) {
                    unwritten.add(persist);
                } else if (effect instanceof Effect.Apply apply) {
                    if (!stuckMachine) {
                        applied.addAll(apply.entries());
                        step(new Event.Applied(
                                apply.entries().get(apply.entries().size() - 1).index()));
                    }
                } else if (effect instanceof Effect.ReadEntries read) {
                    step(new Event.EntriesRead(
                            read.token(),
                            disk.stream().filter(e -> e.index() >= read.from()).toList()));
                } else if (effect instanceof Effect.ReadRemnant read) {
                    // Return the salvaged entries up to the first gap.
                    List<LogEntry> found = new ArrayList<>();
                    whole.stream()
                            .filter(e -> e.index() == read.from() + found.size())
                            .forEach(found::add);
                    step(new Event.RemnantRead(read.token(), found));
                } else if (effect instanceof Effect.EndLogRepair) {
                    mended = true;
                } else if (effect instanceof Effect.EndRecovery) {
                    ending = true;
                    notable.add(effect);
                } else {
                    notable.add(effect);
                }
            }
            if (!slowDisk) {
                write();
            }
        }

        /** Writes and syncs all pending writes. */
        void write() {
            while (!unwritten.isEmpty()) {
                Effect.Persist persist = unwritten.removeFirst();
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
                step(new Event.Synced(persist.sequence()));
                step(new Event.Persisted(persist.sequence()));
            }
            if (mended) {
                mended = false;
                remnant = null;
                step(new Event.LogRepaired());
            }
            if (ending) {
                ending = false;
                loss = Loss.NONE;
                step(new Event.Recovered());
            }
        }

        private long termOnDisk(long index) {
            return disk.stream()
                    .filter(e -> e.index() == index)
                    .findFirst()
                    .orElseThrow()
                    .term();
        }

        <E extends Effect> List<E> seen(Class<E> kind) {
            return notable.stream().filter(kind::isInstance).map(kind::cast).toList();
        }

        /** Returns the names of the commands that this node has applied. */
        List<String> commands() {
            List<String> names = new ArrayList<>();
            for (LogEntry entry : applied) {
                if (Entries.type(entry.payload()) == Entries.COMMANDS) {
                    Entries.commands(entry.payload()).forEach(c -> names.add(c.name()));
                }
            }
            return names;
        }
    }

    /** Creates nodes 1 to n, all voters, with the configuration as their first entry; no node is started. */
    static CoreCluster of(int voters) {
        CoreCluster cluster = new CoreCluster();
        List<Member> members = new ArrayList<>();
        for (long id = 1; id <= voters; id++) {
            members.add(member(id, Part.VOTER));
        }
        LogEntry first = new LogEntry(1, 1, Entries.configuration(0, new Configuration(1, members, SETTINGS)));
        for (long id = 1; id <= voters; id++) {
            cluster.add(id).disk.add(first);
        }
        return cluster;
    }

    static Member member(long id, Part voting) {
        return new Member(id, "n" + id, "host:" + id, voting, Versions.CURRENT);
    }

    Host add(long id) {
        Host host = new Host(id);
        hosts.put(id, host);
        return host;
    }

    Host host(long id) {
        Host host = hosts.get(id);
        if (host == null) {
            throw new AssertionError("no host " + id);
        }
        return host;
    }

    CoreCluster start() {
        hosts.values().forEach(Host::start);
        return this;
    }

    /** Delivers all messages in flight, and all messages that they cause. */
    void settle() {
        int budget = 100_000;
        while (!network.isEmpty()) {
            deliver(network.removeFirst());
            if (--budget == 0) {
                throw new AssertionError("messages never end");
            }
        }
    }

    void deliver(Message message) {
        Host to = hosts.get(message.to());
        boolean cut = cutOff.contains(message.from()) || cutOff.contains(message.to());
        if (to != null && to.raft != null && !cut && !drop.test(message)) {
            to.step(new Event.Received(message));
        }
    }

    /**
     * Stops dropping messages, and returns a one-element array that always holds the send time of the newest delivered
     * append.
     */
    long[] beats() {
        long[] at = {0};
        drop = message -> {
            if (message instanceof Message.Append) {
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
            settle();
        }
    }

    /** Advances time by ten milliseconds without delivering any message. */
    void tick() {
        now += 10 * MILLIS;
        for (Host host : hosts.values()) {
            if (host.raft != null && !frozen.contains(host.id) && now >= host.raft.deadline()) {
                host.raft.wake(now);
                host.drain();
            }
        }
    }

    /** Advances time until a node that is not cut off is leader, and returns that node. */
    Host elect() {
        for (int i = 0; i < 1000; i++) {
            run(10);
            for (Host host : hosts.values()) {
                if (host.raft != null && host.raft.role() == Role.LEADER && !cutOff.contains(host.id)) {
                    run(150);
                    return host;
                }
            }
        }
        throw new AssertionError("no leader after ten seconds");
    }

    void propose(Host host, String name) {
        host.step(new Event.Propose(++batches, List.of(Command.of(name)), now, 7));
    }

    /**
     * Requests a change of voters, and delivers messages only until the leader has appended the joint configuration.
     */
    void proposeChange(Host leader, Change change) {
        leader.step(new Event.ChangeMembers(1, change));
        while (!leader.up().configuration().isJoint()) {
            deliver(network.removeFirst());
        }
    }

    Map<Long, List<String>> commands() {
        Map<Long, List<String>> all = new TreeMap<>();
        hosts.forEach((id, host) -> all.put(id, host.commands()));
        return all;
    }
}

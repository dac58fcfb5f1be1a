package dev.huck.simulator.transcript;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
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
import dev.huck.runtime.message.RaftMessage;
import dev.huck.simulator.core.ConsensusCoreDriver;
import dev.huck.simulator.core.DurableState;
import dev.huck.simulator.core.RaftTranscriptFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Executes a transcript's commands, which {@code transcripts/README.md} describes, and prints their effects. Messages
 * wait until a command delivers them. Each node has its own clock, which only advances when a command says so.
 */
final class RaftTranscriptInterpreter {
    private static final long MILLIS = 1_000_000L;
    private static final Settings SETTINGS =
            new Settings(Durability.HIGH, 100 * MILLIS, 1000 * MILLIS, 1000 * MILLIS, 100, SessionLimits.DEFAULT);

    private final RaftTranscriptFormatter describe = new RaftTranscriptFormatter(id -> "n" + id);
    private final TreeMap<Long, ConsensusCoreDriver> hosts = new TreeMap<>();
    private final TreeMap<Long, DurableState> disks = new TreeMap<>();
    private final TreeMap<Long, Long> clocks = new TreeMap<>();
    private final List<RaftMessage> network = new ArrayList<>();
    private final Set<Long> slow = new TreeSet<>();
    private final Set<Long> cut = new TreeSet<>();
    private final List<String> out = new ArrayList<>();
    private ConsensusLimits limits = limits(4096, 64);
    private boolean quiet;
    private long numbers;

    private static ConsensusLimits limits(int appendBytes, int windowMessages) {
        return new ConsensusLimits(
                appendBytes, 64 << 10, windowMessages, 1 << 20, 1 << 20, 1 << 20, Long.MAX_VALUE, 0, 1 << 20);
    }

    /** Executes one command and returns its output lines. */
    List<String> run(String command) {
        out.clear();
        String[] words = command.trim().split(" +");
        String[] rest = Arrays.copyOfRange(words, 1, words.length);
        switch (words[0]) {
            case "nodes" -> nodes(rest);
            case "disk" -> disk(rest);
            case "limits" -> limits = limits(number(rest, "append", 4096), number(rest, "window", 64));
            case "snapshots-from-members" ->
                hosts.values().forEach(host -> host.raft().snapshotsFromMembers(true));
            case "start" -> forEach(rest, this::start);
            case "crash" -> forEach(rest, this::crash);
            case "power-cut" -> powerCut(id(rest[0]), number(rest, "keep", 0));
            case "timeout" -> timeout(rest);
            case "beat" -> time(rest, 100);
            case "wait" -> clocks.replaceAll((id, clock) -> clock + Long.parseLong(rest[0]) * MILLIS);
            case "tick" -> step(id(rest[0]), ConsensusCoreDriver::tick);
            case "deliver" -> deliver(rest);
            case "drop" -> drop(rest);
            case "settle" -> settle(rest);
            case "cut" -> forEach(rest, cut::add);
            case "heal" -> forEach(rest, cut::remove);
            case "slow" -> forEach(rest, slow::add);
            case "write" -> write(id(rest[0]));
            case "fast" -> fast(id(rest[0]));
            case "store" -> step(id(rest[0]), ConsensusCoreDriver::store);
            case "propose" -> step(id(rest[0]), host -> host.propose(++numbers, rest[1]));
            case "read" -> step(id(rest[0]), host -> host.read(++numbers));
            case "transfer" -> step(id(rest[0]), ConsensusCoreDriver::transfer);
            case "snapshot" -> step(id(rest[0]), ConsensusCoreDriver::snapshot);
            case "change" -> change(id(rest[0]), Arrays.copyOfRange(rest, 1, rest.length));
            case "lease" -> lease(id(rest[0]));
            case "state" -> state();
            case "waiting" -> network.forEach(message -> print(describe.message(message)));
            default -> throw new IllegalArgumentException("no command " + command);
        }
        return List.copyOf(out);
    }

    private void print(String line) {
        if (!quiet) {
            out.add(line);
        }
    }

    private static long id(String name) {
        return Long.parseLong(name.substring(1));
    }

    private interface NodeAction {
        void on(long id);
    }

    private static void forEach(String[] names, NodeAction action) {
        for (String name : names) {
            action.on(id(name));
        }
    }

    private static int number(String[] words, String name, int otherwise) {
        for (String word : words) {
            if (word.startsWith(name + "=")) {
                return Integer.parseInt(word.substring(name.length() + 1));
            }
        }
        return otherwise;
    }

    // ---- nodes and their disks

    private static Member member(long id, VotingStatus voting) {
        return new Member(id, "n" + id, "n" + id + ":1", voting, SupportedVersions.CURRENT);
    }

    /** Starts a cluster, as in {@code nodes n1 n2 n3 n4:learner n5:outside}. */
    private void nodes(String[] names) {
        List<Member> members = new ArrayList<>();
        for (String name : names) {
            String[] parts = name.split(":");
            if (parts.length == 1 || parts[1].equals("learner")) {
                members.add(member(id(parts[0]), parts.length == 1 ? VotingStatus.VOTER : VotingStatus.LEARNER));
            }
        }
        Configuration configuration = new Configuration(0, members, SETTINGS);
        for (String name : names) {
            boolean outside = name.endsWith(":outside");
            long id = id(name.split(":")[0]);
            disks.put(id, DurableState.empty(outside ? new Configuration(0, List.of(), SETTINGS) : configuration));
            clocks.put(id, 1_000_000 * MILLIS);
        }
        for (String name : names) {
            start(id(name.split(":")[0]));
        }
    }

    /** Restarts a node from a prepared disk, as in {@code disk n1 term=3 vote=2 log=1,1,2}. */
    private void disk(String[] words) {
        long id = id(words[0]);
        DurableState old = disk(id);
        List<LogEntry> log = new ArrayList<>();
        for (String word : words) {
            if (word.startsWith("log=")) {
                for (String term : word.substring(4).split(",")) {
                    log.add(new LogEntry(log.size() + 1, Long.parseLong(term), LogEntryCodec.noop(0)));
                }
            }
        }
        HardState hard = new HardState(number(words, "term", 0), number(words, "vote", 0));
        hosts.remove(id);
        disks.put(
                id,
                new DurableState(
                        hard, LogPosition.START, log, LogPosition.START, old.configuration(), DataLossCause.NONE));
        start(id);
    }

    private DurableState disk(long id) {
        ConsensusCoreDriver host = hosts.get(id);
        return host != null ? host.durable() : java.util.Objects.requireNonNull(disks.get(id));
    }

    private ConsensusCoreDriver host(long id) {
        ConsensusCoreDriver host = hosts.get(id);
        if (host == null) {
            throw new IllegalArgumentException("n" + id + " is down");
        }
        return host;
    }

    private void start(long id) {
        hosts.put(
                id,
                new ConsensusCoreDriver(id, disk(id), limits, () -> 0, clock(id), effect -> printEffect(id, effect)));
        after(id);
    }

    private void crash(long id) {
        disks.put(id, disk(id));
        hosts.remove(id);
    }

    /** Simulates a power failure: the node loses the entries after an index, although it may have acknowledged them. */
    private void powerCut(long id, long keep) {
        DurableState old = disk(id);
        List<LogEntry> kept =
                old.log().stream().filter(entry -> entry.index() <= keep).toList();
        hosts.remove(id);
        disks.put(
                id,
                new DurableState(
                        old.hardState(), old.base(), kept, old.snapshot(), old.configuration(), DataLossCause.POWER));
    }

    private long clock(long id) {
        return java.util.Objects.requireNonNull(clocks.get(id));
    }

    // ---- events

    private void step(long id, java.util.function.Consumer<ConsensusCoreDriver> what) {
        ConsensusCoreDriver host = host(id);
        host.advance(clock(id) - host.now());
        what.accept(host);
        after(id);
    }

    private void after(long id) {
        ConsensusCoreDriver host = host(id);
        while (!slow.contains(id) && !host.pendingWrites().isEmpty()) {
            host.write();
        }
        network.addAll(host.sent());
    }

    private void printEffect(long id, RaftEffect effect) {
        print("n" + id + " " + describe.effect(effect));
    }

    private void timeout(String[] rest) {
        time(rest, 1000);
    }

    private void time(String[] names, long millis) {
        forEach(names, id -> {
            clocks.merge(id, millis * MILLIS, Long::sum);
            step(id, ConsensusCoreDriver::tick);
        });
    }

    private void write(long id) {
        step(id, host -> {
            print("n" + id + " has written "
                    + describe.write(host.pendingWrites().get(0)));
            host.write();
        });
    }

    private void fast(long id) {
        slow.remove(id);
        after(id);
    }

    private static boolean matches(String text, String[] words) {
        return Arrays.stream(words).allMatch(word -> word.equals("all") || text.contains(word));
    }

    /** Delivers, in order, the matching messages that are waiting now. Messages sent in response stay queued. */
    private void deliver(String[] words) {
        int delivered = 0;
        for (RaftMessage message : List.copyOf(network)) {
            if (matches(describe.message(message), words)) {
                network.remove(message);
                arrive(message);
                delivered++;
            }
        }
        if (delivered == 0) {
            throw new IllegalArgumentException("nothing to deliver for " + String.join(" ", words));
        }
    }

    private void arrive(RaftMessage message) {
        if (cut.contains(message.from()) || cut.contains(message.to()) || !hosts.containsKey(message.to())) {
            print("lost " + describe.message(message));
            return;
        }
        print("> " + describe.message(message));
        step(message.to(), host -> host.receive(message));
    }

    private void drop(String[] words) {
        network.removeIf(message -> {
            boolean dropped = matches(describe.message(message), words);
            if (dropped) {
                print("lost " + describe.message(message));
            }
            return dropped;
        });
    }

    /**
     * Delivers messages and stores snapshot chunks until none are left. {@code settle quietly} prints only the final
     * state.
     */
    private void settle(String[] words) {
        quiet = words.length > 0;
        for (int budget = 10_000; budget > 0; budget--) {
            if (!network.isEmpty()) {
                arrive(network.remove(0));
                continue;
            }
            boolean stored = false;
            for (ConsensusCoreDriver host : List.copyOf(hosts.values())) {
                if (!host.pendingChunks().isEmpty()) {
                    step(host.id(), ConsensusCoreDriver::store);
                    stored = true;
                }
            }
            if (!stored) {
                quiet = false;
                if (words.length > 0) {
                    state();
                }
                return;
            }
        }
        throw new AssertionError("it never ends");
    }

    /**
     * Requests a membership change, as in {@code change n1 +n4 +n5:learner -n2 ^n4 vn3}: add, add as learner, remove,
     * promote, demote.
     */
    private void change(long id, String[] steps) {
        List<ConfigurationChange.Step> all = new ArrayList<>();
        for (String step : steps) {
            String name = step.substring(1).split(":")[0];
            all.add(
                    switch (step.charAt(0)) {
                        case '+' ->
                            new ConfigurationChange.Add(member(
                                    id(name), step.endsWith(":learner") ? VotingStatus.LEARNER : VotingStatus.JOINING));
                        case '-' -> new ConfigurationChange.Remove(id(name));
                        case '^' -> new ConfigurationChange.Promote(id(name));
                        case 'v' -> new ConfigurationChange.Demote(id(name));
                        default -> throw new IllegalArgumentException(step);
                    });
        }
        step(id, host -> host.change(++numbers, new ConfigurationChange(0, all)));
    }

    private void lease(long id) {
        long left = host(id).raft().leaseUntil() - clock(id);
        print("n" + id + (left > 0 ? " may answer by its lease for " + left / MILLIS + " ms" : " has no lease"));
    }

    private void state() {
        disks.keySet().forEach(id -> {
            ConsensusCoreDriver host = hosts.get(id);
            print("n" + id + " "
                    + (host == null
                            ? "down"
                            : describe.state(host.raft(), host.durable())
                                    + (host.raft().configuration().index() > 0
                                            ? " members="
                                                    + describe.configuration(
                                                            host.raft().configuration())
                                            : "")
                                    + (host.raft().loss() == DataLossCause.NONE ? "" : " recovering")));
        });
    }
}

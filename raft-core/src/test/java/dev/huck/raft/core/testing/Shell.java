package dev.huck.raft.core.testing;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.internal.NumberSetting;
import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.commands.BuiltIns;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.Budget;
import dev.huck.raft.core.host.ClientCounters;
import dev.huck.raft.core.host.Host;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.host.SpaceWatch;
import dev.huck.raft.core.peers.Peers;
import dev.huck.raft.core.service.ClientCommands;
import dev.huck.raft.core.service.ClientContext;
import dev.huck.raft.core.service.LocalClient;
import dev.huck.raft.core.service.MachineRunner;
import dev.huck.raft.core.service.Operation;
import dev.huck.raft.core.service.ServerWiring;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.storage.SnapshotFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * All layers between a client connection and the consensus core, on one thread; the test plays the client and the core.
 */
public final class Shell {
    public final StepStage stage = new StepStage();
    public final StepStage files = new StepStage();
    public final Environment environment;
    public final TestLoop loop;
    private final Stage machineStage;
    public final Disk disk;
    public final SnapshotFiles snapshots;
    public final BuiltIns builtIns;
    public final MachineRunner machines;
    public final ServerWiring wiring;
    public final ClientContext context;
    public final Budget budget;
    /** Whether the test commands that simulate errors outside the state, such as I/O errors, fail. */
    public boolean broken = true;
    /** The node's wall clock. */
    public long wall = 1_700_000_000_123_456_789L;
    /** The maximum number of clients that the transport allows. */
    public long mostClients = 50;
    /** The term of new entries. */
    public long term = 3;
    /** Whether new entries have the time of {@link #wall}; otherwise their timestamps are a microsecond apart. */
    public boolean stampsByClock;
    /** The index of the last entry in the log. */
    private long last;

    private final List<LogEntry> log = new ArrayList<>();

    public Shell() throws IOException {
        this(new MemoryDisk(), null);
    }

    public Shell(Options options) throws IOException {
        this(new MemoryDisk(), null, null, null, options, new Budget(256 << 20));
    }

    public Shell(Options options, Supplier<Machine> machine) throws IOException {
        this(new MemoryDisk(), machine, null, null, options, new Budget(256 << 20));
    }

    public Shell(Budget budget) throws IOException {
        this(new MemoryDisk(), null, null, null, Options.builder().build(), budget);
    }

    public Shell(Disk disk) throws IOException {
        this(disk, null);
    }

    public Shell(Disk disk, Supplier<Machine> machine) throws IOException {
        this(disk, machine, null, null);
    }

    /**
     * Creates a fixture with the given state machine thread instead of {@link #stage}, and a consumer for the submitted
     * operations.
     */
    public Shell(Disk disk, Supplier<Machine> machine, Stage machineStage, Consumer<List<Operation>> submitted)
            throws IOException {
        this(disk, machine, machineStage, submitted, Options.builder().build(), new Budget(256 << 20));
    }

    private Shell(
            Disk disk,
            Supplier<Machine> machine,
            Stage machineStage,
            Consumer<List<Operation>> submitted,
            Options options,
            Budget budget)
            throws IOException {
        this.budget = budget;
        this.disk = disk;
        this.machineStage = machineStage == null ? stage : machineStage;
        this.loop = new TestLoop(submitted);
        snapshots = SnapshotFiles.open(disk, 2);
        Environment env = new World();
        environment = env;
        List<CommandSpec> transports = List.of(CommandSpec.of("hello3", Arity.atLeast(0), "fast"));
        LiveSetting seats = new NumberSetting("maxclients", 1, 100, () -> mostClients, most -> mostClients = most);
        ClientCounters counters = new ClientCounters(env.nanoTime());
        Host host = new Host(env, options, null, stage, budget, loop.counted, new SpaceWatch(env, stage, 0), null);
        builtIns = new BuiltIns(
                host,
                loop,
                counters,
                snapshots,
                this::client,
                () -> loop.told.add("shutdown"),
                transports,
                List.of(seats));
        Supplier<Machine> machineOrDefault = machine == null ? () -> new TestMachine(() -> broken) : machine;
        Peers peers = new Peers(1, new Incarnation(1, 1), "127.0.0.1:7481", new TestTransport(), 1, new Metrics());
        wiring = new ServerWiring(host, machineOrDefault, snapshots, loop, peers, builtIns, counters);
        context = wiring.context();
        machines = wiring.runner();
    }

    private LocalClient client() {
        return new LocalClient(context, machines);
    }

    /** Restores the state machine, and returns the position of the newest snapshot; null if there is none. */
    public LogPosition boot() {
        machines.boot();
        last = Math.max(last, machines.appliedIndex());
        return snapshots.newest() == null ? null : snapshots.newest().position();
    }

    /** A fake client connection and the server's handler for it. */
    public final class Guest {
        public final TestConnection connection;
        public final ClientCommands session;

        public Guest(boolean resp3) {
            connection = new TestConnection(resp3);
            session = new ClientCommands(connection, context, machines);
        }

        /** Sends commands in one batch; each command is a string of words separated by spaces. */
        public Guest send(String... commands) {
            for (String command : commands) {
                session.submit(command(command));
            }
            session.flush();
            return this;
        }

        public Guest read(Consistency consistency, String command) {
            return read(ReadOptions.at(consistency), command);
        }

        public Guest read(ReadOptions options, String command) {
            session.submit(command(command), options);
            session.flush();
            return this;
        }

        /** Runs the pending tasks, and returns the replies that have arrived since the last call. */
        public String received() {
            stage.run();
            return connection.received();
        }
    }

    public Guest connect() {
        return new Guest(false);
    }

    public static Command command(String line) {
        String[] words = line.split(" ");
        return Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
    }

    /**
     * Commits one entry with these operations' commands and queues it for the state machine's thread, which does not
     * run yet.
     */
    public LogEntry commit(Operation... operations) {
        LogEntry entry = entry(
                Arrays.stream(operations).map(o -> o.command).toList(),
                Arrays.stream(operations).map(Operation::origin).toList());
        machines.apply(List.of(entry), List.<Operation[]>of(operations));
        return entry;
    }

    /**
     * Commits one entry from another node that is the leader, with the commands of operations that this node forwarded.
     */
    public LogEntry commitForwarded(Operation... operations) {
        List<Command> commands = Arrays.stream(operations).map(o -> o.command).toList();
        List<Origin> origins = Arrays.stream(operations).map(Operation::origin).toList();
        return commitElsewhere(Entries.commands(1000 * (last + 1), 77 * last, commands, origins));
    }

    /** Starts a new term and commits its no-op entry. */
    public void beginTerm() {
        term++;
        commitElsewhere(Entries.noop(1000 * (last + 1)));
    }

    /** Commits a configuration of two members, one of which understands this version of the peer protocol at most. */
    public void configure(int protocol) {
        List<Member> members = List.of(
                new Member(1, "one", "127.0.0.1:7481", Member.Part.VOTER, Member.Versions.CURRENT),
                new Member(2, "two", "127.0.0.1:7482", Member.Part.VOTER, new Member.Versions(1, protocol, 1, 1)));
        commitElsewhere(Entries.configuration(
                1000 * (last + 1), new Configuration(last + 1, members, Configuration.Settings.DEFAULT)));
    }

    private LogEntry commitElsewhere(byte[] payload) {
        LogEntry entry = new LogEntry(++last, term, payload);
        log.add(entry);
        List<Operation[]> none = new ArrayList<>();
        none.add(null);
        machines.apply(List.of(entry), none);
        return entry;
    }

    /** Commits one entry with commands from another node's clients. */
    public LogEntry commit(String... commands) {
        LogEntry entry = entry(Arrays.stream(commands).map(Shell::command).toList(), List.of());
        List<Operation[]> none = new ArrayList<>();
        none.add(null);
        machines.apply(List.of(entry), none);
        return entry;
    }

    /** Commits all submitted writes as one entry; submitted reads stay queued in the fake replicator. */
    public LogEntry commitAll() {
        List<Operation> writes = new ArrayList<>(loop.submitted);
        writes.removeIf(operation -> operation.kind != Operation.Kind.WRITE);
        loop.submitted.removeAll(writes);
        return commit(writes.toArray(new Operation[0]));
    }

    private LogEntry entry(List<Command> commands, List<Origin> origins) {
        last++;
        LogEntry entry = new LogEntry(
                last, term, Entries.commands(stampsByClock ? wall : 1000 * last, 77 * last, commands, origins));
        log.add(entry);
        return entry;
    }

    /**
     * Passes the entries after an index to the state machine again, as the core does after the state machine was
     * rebuilt.
     */
    public void replayAfter(long index) {
        List<LogEntry> again = log.subList((int) index, log.size());
        List<Operation[]> none = new ArrayList<>();
        again.forEach(entry -> none.add(null));
        machines.apply(List.copyOf(again), none);
    }

    private final class World implements Environment {
        @Override
        public long nanoTime() {
            return stage.now();
        }

        @Override
        public long wallNanos() {
            return wall;
        }

        @Override
        public String bootId() {
            return "boot";
        }

        @Override
        public RandomGenerator random() {
            return new SplittableRandom(1);
        }

        @Override
        public Stage stage(String name) {
            return name.equals("snapshots") ? files : machineStage;
        }

        @Override
        public Disk disk() {
            return disk;
        }

        @Override
        public LogStore openLog(Durability durability) {
            throw new AssertionError("not available in this fixture");
        }

        @Override
        public String setLogAside(boolean again) {
            throw new AssertionError("not available in this fixture");
        }

        @Override
        public Transport openTransport() {
            throw new AssertionError("not available in this fixture");
        }
    }
}

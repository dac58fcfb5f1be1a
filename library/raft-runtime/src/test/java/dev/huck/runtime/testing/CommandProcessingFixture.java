package dev.huck.runtime.testing;

import dev.huck.common.NumberSetting;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.apply.EngineAccess;
import dev.huck.runtime.apply.ReplicatedServer;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.backup.BackupSetWriter;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.command.BuiltInCommands;
import dev.huck.runtime.comparison.StateDigestChannel;
import dev.huck.runtime.connection.ClientSession;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.ServerWiring;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.disk.DiskBudget;
import dev.huck.runtime.disk.DiskSpaceMonitor;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.engine.EngineTraits;
import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.env.ClusterClock;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.message.DigestMessage;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.process.ChecksumCost;
import dev.huck.runtime.process.ProblemSources;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.process.StartupReplay;
import dev.huck.runtime.process.TimeBudget;
import dev.huck.runtime.process.VersionHold;
import dev.huck.runtime.proposal.ClientRequestProcessor;
import dev.huck.runtime.proposal.RequestQueue;
import dev.huck.runtime.queue.QueuedClientCommand;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * All layers between a client connection and the consensus core, on one thread; the test plays the client and the core.
 */
public final class CommandProcessingFixture {
    public final ManualEventThread manualThread = new ManualEventThread();
    public ClusterHealthSource health = ClusterHealthSource.NONE;
    public final ManualEventThread files = new ManualEventThread();
    public final NodeEnvironment environment;
    public final FakeReplicator loop;
    public final EngineTraits traits = new EngineTraits(1, new BatchExecutor(manualThread, Runnable::run), true, false);
    private final EventThread machineThread;
    public final Disk disk;
    public final SnapshotStore snapshots;
    public final ProcessResources host;
    public final BuiltInCommands builtIns;
    public final StateMachineRunner machines;
    public final ServerWiring wiring;
    public final SharedConnectionContext context;
    public final ClientMemoryBudget budget;
    /** Whether the test commands that simulate errors outside the state, such as I/O errors, fail. */
    public boolean broken = true;
    /** The node's wall clock. */
    public long wall = 1_700_000_000_123_456_789L;
    /** The maximum number of clients that the transport allows. */
    public long maxClients = 50;
    /** The term of new entries. */
    public long term = 3;
    /** Whether new entries have the time of {@link #wall}; otherwise their timestamps are a microsecond apart. */
    public boolean stampsByClock;
    /** The index of the last entry in the log. */
    private long last;

    private boolean isAwaited = true;

    private final List<LogEntry> log = new ArrayList<>();

    public CommandProcessingFixture() throws IOException {
        this(new MemoryDisk(), null);
    }

    public CommandProcessingFixture(Options options) throws IOException {
        this(new MemoryDisk(), null, null, null, options, new ClientMemoryBudget(256 << 20));
    }

    public CommandProcessingFixture(Options options, Supplier<Machine> machine) throws IOException {
        this(new MemoryDisk(), machine, null, null, options, new ClientMemoryBudget(256 << 20));
    }

    public CommandProcessingFixture(ClientMemoryBudget budget) throws IOException {
        this(new MemoryDisk(), null, null, null, Options.builder().build(), budget);
    }

    public CommandProcessingFixture(ClientMemoryBudget budget, Supplier<Machine> machine) throws IOException {
        this(new MemoryDisk(), machine, null, null, Options.builder().build(), budget);
    }

    public CommandProcessingFixture(Disk disk) throws IOException {
        this(disk, null);
    }

    public CommandProcessingFixture(Disk disk, Supplier<Machine> machine) throws IOException {
        this(disk, machine, null, null);
    }

    /**
     * Creates a fixture with the given state machine thread instead of {@link #manualThread}, and a consumer for the submitted
     * operations.
     */
    public CommandProcessingFixture(
            Disk disk,
            Supplier<Machine> machine,
            EventThread machineThread,
            Consumer<List<QueuedClientCommand>> submitted)
            throws IOException {
        this(disk, machine, machineThread, submitted, Options.builder().build(), new ClientMemoryBudget(256 << 20));
    }

    private CommandProcessingFixture(
            Disk disk,
            Supplier<Machine> machine,
            EventThread machineThread,
            Consumer<List<QueuedClientCommand>> submitted,
            Options options,
            ClientMemoryBudget budget)
            throws IOException {
        this.budget = budget;
        this.disk = disk;
        this.machineThread = machineThread == null ? manualThread : machineThread;
        this.loop = new FakeReplicator(submitted);
        snapshots = SnapshotStore.open(disk, 2);
        NodeEnvironment env = new FixtureEnvironment();
        environment = env;
        Transport transport = new TestTransport() {
            @Override
            public List<CommandSpec> commands() {
                return List.of(CommandSpec.of("hello3", Arity.atLeast(0), "fast"));
            }

            @Override
            public List<LiveSetting> settings() {
                return List.of(new NumberSetting("maxclients", 1, 100, () -> maxClients, most -> maxClients = most));
            }
        };
        ClientCounters counters = new ClientCounters(env.nanoTime(), Map::of);
        host = new ProcessResources(
                env,
                options,
                transport,
                manualThread,
                budget,
                loop.counted,
                new DiskSpaceMonitor(env, manualThread, 0),
                new DiskBudget(env, options, manualThread).newReplica(),
                new StartupReplay(),
                new VersionHold(options),
                new TimeBudget(env::nanoTime),
                new ProblemSources(),
                new ChecksumCost(),
                new ClusterClock(env),
                null);
        builtIns = new BuiltInCommands(
                host,
                loop,
                counters,
                snapshots,
                new BackupSetWriter(host),
                this::client,
                () -> loop.calls.add("shutdown"));
        Supplier<Machine> machineOrDefault = machine == null ? () -> new FaultyCounterMachine(() -> broken) : machine;
        wiring = new ServerWiring(
                host,
                MachineSource.inHeap(machineOrDefault),
                snapshots,
                new EngineAccess(loop, loop, traits, loop, new NoPeers()),
                builtIns,
                counters,
                new GroupContext() {
                    @Override
                    public ClusterHealthSource health() {
                        return health;
                    }
                });
        context = wiring.context();
        machines = wiring.runner();
    }

    /** Returns the server's side of the event loop, on top of the fake engine. The queue receives no client's requests by itself. */
    public ClientRequestProcessor newProcessor(Options options, RequestQueue queue) {
        return new ClientRequestProcessor(
                ProcessResources.of(environment, options, null), loop, traits, queue, machines);
    }

    public ReplicatedServer newServer() {
        ProcessResources host =
                ProcessResources.of(environment, Options.builder().build(), null);
        return new ReplicatedServer(host, loop, traits, newQueue(), machines);
    }

    public RequestQueue newQueue() {
        return new RequestQueue(loop, traits, environment, Options.builder().build());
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

    /** Asks the state machine thread for a snapshot. */
    public void takeSnapshot() {
        machines.execute(machines.persistence()::takeSnapshot);
    }

    /** A fake client connection and the server's handler for it. */
    public final class TestClient {
        public final TestConnection connection;
        public final ClientSession session;

        public TestClient(boolean resp3) {
            connection = new TestConnection(resp3);
            session = new ClientSession(connection, context, machines);
        }

        /** Sends commands in one batch; each command is a string of words separated by spaces. */
        public TestClient send(String... commands) {
            for (String command : commands) {
                session.submit(command(command));
            }
            session.flush();
            return this;
        }

        public TestClient read(Consistency consistency, String command) {
            return read(ReadOptions.at(consistency), command);
        }

        public TestClient read(ReadOptions options, String command) {
            session.submit(command(command), options);
            session.flush();
            return this;
        }

        /** Runs the pending tasks, and returns the replies that have arrived since the last call. */
        public String received() {
            manualThread.run();
            return connection.received();
        }
    }

    public TestClient connect() {
        return new TestClient(false);
    }

    public static Command command(String line) {
        String[] words = line.split(" ");
        return Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
    }

    /**
     * Commits one entry with these operations' commands and queues it for the state machine's thread, which does not
     * run yet.
     */
    public LogEntry commit(QueuedClientCommand... operations) {
        LogEntry entry = entry(
                Arrays.stream(operations).map(o -> o.command()).toList(),
                Arrays.stream(operations).map(QueuedClientCommand::origin).toList());
        machines.apply(List.of(entry), List.<QueuedClientCommand[]>of(operations), true);
        return entry;
    }

    /**
     * Commits one entry from another node that is the leader, with the commands of operations that this node forwarded.
     */
    public LogEntry commitForwarded(QueuedClientCommand... operations) {
        List<Command> commands = Arrays.stream(operations).map(o -> o.command()).toList();
        List<CommandOrigin> origins =
                Arrays.stream(operations).map(QueuedClientCommand::origin).toList();
        return commitElsewhere(LogEntryCodec.commands(1000 * (last + 1), 77 * last, commands, origins));
    }

    /** Commits the entry of a forwarded operation that is already answered, and so no longer has its command. */
    public void commitAnswered(QueuedClientCommand operation, Command command) {
        commitElsewhere(LogEntryCodec.commands(
                1000 * (last + 1), 77 * last, List.of(command), Arrays.asList(operation.origin())));
    }

    /** Starts a new term and commits its no-op entry. */
    public void beginTerm() {
        term++;
        commitElsewhere(LogEntryCodec.noop(1000 * (last + 1)));
    }

    /** Commits a configuration of two members, one of which understands this version of the peer protocol at most. */
    public void configure(int protocol) {
        List<Member> members = List.of(
                new Member(1, "one", "127.0.0.1:7481", Member.VotingStatus.VOTER, Member.SupportedVersions.CURRENT),
                new Member(
                        2,
                        "two",
                        "127.0.0.1:7482",
                        Member.VotingStatus.VOTER,
                        new Member.SupportedVersions(1, protocol, 1, 1)));
        commitElsewhere(LogEntryCodec.configuration(
                1000 * (last + 1), new Configuration(last + 1, members, Configuration.Settings.DEFAULT)));
    }

    private LogEntry commitElsewhere(byte[] payload) {
        LogEntry entry = new LogEntry(++last, term, payload);
        log.add(entry);
        List<QueuedClientCommand[]> none = new ArrayList<>();
        none.add(null);
        machines.apply(List.of(entry), none, isAwaited);
        return entry;
    }

    /** Lets the entries of other nodes wait for further entries, as on a follower without writes in progress. */
    public void allowApplyDelay() {
        isAwaited = false;
    }

    /** Commits one entry with commands from another node's clients. */
    public LogEntry commit(String... commands) {
        LogEntry entry = entry(
                Arrays.stream(commands).map(CommandProcessingFixture::command).toList(), List.of());
        List<QueuedClientCommand[]> none = new ArrayList<>();
        none.add(null);
        machines.apply(List.of(entry), none, true);
        return entry;
    }

    /** Commits all submitted writes as one entry; submitted reads stay queued in the fake replicator. */
    public LogEntry commitAll() {
        List<QueuedClientCommand> writes = new ArrayList<>(loop.submitted);
        writes.removeIf(operation -> !operation.isWrite());
        loop.submitted.removeAll(writes);
        return commit(writes.toArray(new QueuedClientCommand[0]));
    }

    private LogEntry entry(List<Command> commands, List<CommandOrigin> origins) {
        last++;
        LogEntry entry = new LogEntry(
                last, term, LogEntryCodec.commands(stampsByClock ? wall : 1000 * last, 77 * last, commands, origins));
        log.add(entry);
        return entry;
    }

    /**
     * Passes the entries after an index to the state machine again, as the core does after the state machine was
     * rebuilt.
     */
    public void replayAfter(long index) {
        List<LogEntry> again = log.subList((int) index, log.size());
        List<QueuedClientCommand[]> none = new ArrayList<>();
        again.forEach(entry -> none.add(null));
        machines.apply(List.copyOf(again), none, true);
    }

    private final class FixtureEnvironment implements NodeEnvironment {
        @Override
        public long nanoTime() {
            return manualThread.now();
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
        public EventThread newThread(String name) {
            return name.equals("snapshots") ? files : machineThread;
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

    /** The digest channel of a node that knows no other member. */
    private static final class NoPeers implements StateDigestChannel {
        @Override
        public long self() {
            return 1;
        }

        @Override
        public @Nullable String addressOf(long member) {
            return member == self() ? "127.0.0.1:7481" : null;
        }

        @Override
        public void send(String address, long member, DigestMessage message) {}
    }
}

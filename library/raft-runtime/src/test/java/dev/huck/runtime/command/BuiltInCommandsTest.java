package dev.huck.runtime.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.admin.Role;
import dev.huck.runtime.process.HuckVersion;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Checks the exact replies of the built-in commands. */
final class BuiltInCommandsTest {
    private CommandProcessingFixture shell;
    private TestClient client;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
    }

    @ParameterizedTest
    @CsvSource({
        "PING, +PONG",
        "ping hi, $hi",
        "Echo there, $there",
        "TIME, *2 $1700000000 $123456",
        "RAFTLEADER, $127.0.0.1:7481",
        "RaftState, $Leader",
        "RAFTSTATS, *18 $applied_index $10 $commit_index $11 $disk_space $ok $fsm_pending $1 $last_log_index $12"
                + " $last_snapshot_index $5 $num_peers $1 $state $Leader $term $3",
        "RAFTPEERS, *4 $127.0.0.1:7481 $Leader $127.0.0.1:7482 $Follower",
    })
    void builtInCommandReturnsTheExpectedReply(String command, String reply) {
        assertEquals(reply, client.send(command).received());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PING a b",
                "ECHO",
                "TIME x",
                "RAFTADDPEER",
                "RAFTADDPEER a learner c",
                "RAFT",
                "RAFTREMOVEPEER",
                "RAFTPEERS a",
                "RAFTLEADER a",
                "RAFTSNAPSHOT a",
                "RAFTSHRINKLOG a",
                "RAFTSTATE a",
                "RAFTSTATS a"
            })
    void wrongNumberOfArgumentsIsRefused(String command) {
        String name = command.split(" ")[0].toLowerCase(java.util.Locale.ROOT);
        assertEquals(
                "-ERR wrong number of arguments for '" + name + "' command",
                client.send(command).received());
    }

    @Test
    void unknownLeaderIsNullAsInFinnAndEmptyAsInUhaha() {
        shell.loop.leader = Optional.empty();
        assertEquals("$-1", client.send("RAFTLEADER").received());
        assertEquals("$", client.send("RAFT LEADER").received());
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWER,$Follower", "CANDIDATE,$Candidate", "LEARNER,$Learner", "SHUTDOWN,$Shutdown"})
    void stateIsSpelledAsInFinn(Role role, String reply) {
        shell.loop.role = role;
        assertEquals(reply, client.send("RAFTSTATE").received());
    }

    @ParameterizedTest
    @CsvSource({
        "RAFTADDPEER h:1, ADD_VOTER h:1",
        "RAFTADDPEER h:1 Learner, ADD_LEARNER h:1",
        "RAFTREMOVEPEER h:1, REMOVE h:1",
        "RAFT PROMOTE n2, PROMOTE n2",
        "RAFT demote n2 IF 7, DEMOTE n2; if 7",
        "RAFT REPLACE n2 h:9, REMOVE n2; ADD_VOTER h:9",
        "RAFT IF 8 REPLACE n1 h:8 REPLACE n2 h:9, REMOVE n1; ADD_VOTER h:8; REMOVE n2; ADD_VOTER h:9; if 8",
        "RAFT ADD h:1 LEARNER h:2 REMOVE n1 MOVE n3 h:3, ADD_VOTER h:1; ADD_LEARNER h:2; REMOVE n1; MOVE n3 h:3",
        "RAFT TRANSFER, transfer",
        "RAFT transfer n2, transfer n2",
        "RAFTSNAPSHOT, snapshot",
        "RAFTSHRINKLOG, shrink",
    })
    void asynchronousCommandIsAnsweredWhenItsOperationCompletes(String command, String request) {
        client.send(command);
        assertEquals("", client.received());
        assertTrue(shell.loop.calls.contains(request));
        shell.loop.request.complete(null);
        assertEquals("+OK", client.received());
    }

    @ParameterizedTest
    @CsvSource({
        "RAFT WHAT, ERR unknown subcommand 'WHAT'. Try RAFT HELP.",
        "RAFT WHAT EVER, ERR unknown subcommand 'WHAT'. Try RAFT HELP.",
        "RAFT PROMOTE, ERR wrong number of arguments for 'raft|promote' command",
        "RAFT REPLACE n1, ERR wrong number of arguments for 'raft|replace' command",
        "RAFT PROMOTE n1 IF, ERR wrong number of arguments for 'raft|if' command",
        "RAFT PROMOTE n1 IF 0, ERR '0' is not the index of a configuration: see RAFT CONFIG",
        "RAFT PROMOTE n1 IF x, ERR 'x' is not the index of a configuration: see RAFT CONFIG",
        "RAFT IF 7, ERR IF needs a change. Try RAFT HELP.",
        "RAFT TRANSFER n1 n2, ERR wrong number of arguments for 'raft|transfer' command",
        "RAFT SESSION, ERR wrong number of arguments for 'raft|session' command",
        "RAFT SESSION WHAT, ERR unknown subcommand 'WHAT'. Try RAFT SESSION HELP.",
        "RAFT SESSION CLOSE x, ERR value is not an integer or out of range",
        "RAFT CONFIG x, ERR wrong number of arguments for 'raft|config' command",
        "RAFTADDPEER h:1 voter, ERR syntax error: RAFTADDPEER address [LEARNER]",
    })
    void malformedRaftSubcommandIsRefused(String command, String error) {
        assertEquals("-" + error, client.send(command).received());
        assertTrue(shell.loop.calls.isEmpty());
    }

    @Test
    void raftConfigShowsTheConfigurationWithItsIndex() {
        assertEquals(
                "*12 $index :4 $committed $yes $state $settled $protocol :1 $machine :1 $members *2 *14 $id $one"
                        + " $address $127.0.0.1:7481 $voting $voter $store $1 $protocol $1..2 $machine $1 $applied :10 *14"
                        + " $id $two $address $127.0.0.1:7482 $voting $voter $store $2 $protocol $1 $machine $1 $applied"
                        + " $-1",
                client.send("RAFT CONFIG").received());
    }

    @Test
    void errorOfAFailedOperationIsPassedToTheClientUnchanged() {
        client.send("RAFTREMOVEPEER h:1");
        client.received();
        shell.loop.request.completeExceptionally(new HuckException.NotLeader("TRY 127.0.0.1:7482"));
        assertEquals("-TRY 127.0.0.1:7482", client.received());
    }

    @Test
    void asynchronousCommandOfADisconnectedClientIsStillStarted() {
        client.send("inc", "RAFTSNAPSHOT");
        client.session.closed();
        shell.commitAll();
        shell.manualThread.run();
        assertTrue(shell.loop.calls.contains("snapshot"));
        shell.loop.request.complete(null);
        assertEquals("", client.received());
    }

    @Test
    void infoContainsTheFieldsThatClientsRead() {
        shell.commit("inc");
        String info = client.send("INFO").received();
        for (String line : new String[] {
            "# Server\r\n",
            "redis_version:7.2.0\r\n",
            "redis_mode:standalone\r\n",
            "huck_version:" + HuckVersion.get() + "\r\n",
            "tcp_port:7481\r\n",
            "uptime_in_seconds:0\r\n",
            "connected_clients:1\r\n",
            "used_memory:",
            "loading:0\r\n",
            "total_connections_received:1\r\n",
            "total_commands_processed:",
            "instantaneous_ops_per_sec:",
            "role:master\r\n",
            "connected_slaves:1\r\n",
            "slave0:ip=127.0.0.1,port=7482,state=online,offset=0,lag=0\r\n",
            "master_repl_offset:11\r\n",
            "cluster_enabled:1\r\n",
            "raft_node_id:one\r\n",
            "raft_role:leader\r\n",
            "raft_current_term:3\r\n",
            "raft_num_nodes:2\r\n",
            "raft_last_applied_index:10\r\n",
            "\r\n\r\n# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\n"
        }) {
            assertTrue(info.contains(line), line + " in " + info);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"LEADER", "FOLLOWER"})
    void standaloneNodeAnswersLikeASingleRedisMaster(Role role) throws IOException {
        shell = new CommandProcessingFixture(Options.builder().standalone(true).build());
        shell.loop.role = role;
        client = shell.connect();
        String info = client.send("INFO").received();
        assertTrue(info.contains("role:master\r\nconnected_slaves:0\r\n"), info);
        assertTrue(info.contains("redis_mode:standalone") && info.contains("cluster_enabled:0"), info);
        assertTrue(info.contains("raft_role:" + role.name().toLowerCase(Locale.ROOT)), info);
        assertEquals("*3 $master :10 *0", client.send("ROLE").received());
        assertTrue(client.send("CONFIG GET cluster-enabled").received().endsWith("$no"));
        for (String command : List.of("CLUSTER SLOTS", "cluster myshardid", "READONLY", "READWRITE", "ASKING")) {
            assertEquals(
                    "-ERR This instance has cluster support disabled",
                    client.send(command).received());
        }
        assertTrue(client.send("CLUSTER").received().startsWith("-ERR wrong number of arguments"));
        assertTrue(client.send("SENTINEL masters").received().startsWith("-ERR unknown command 'SENTINEL'"));
        assertEquals("$127.0.0.1:7481", client.send("RAFT LEADER").received());
    }

    @Test
    void infoOfAFollowerNamesItsMaster() {
        shell.loop.role = Role.FOLLOWER;
        assertTrue(client.send("INFO replication")
                .received()
                .contains("role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:7481\r\nmaster_link_status:up\r\n"));
    }

    @Test
    void infoOfALeaderShowsAnUnresponsiveMemberAsOffline() {
        shell.loop.silent.add(2L);
        String info = client.send("INFO replication").received();
        assertTrue(
                info.contains("connected_slaves:0\r\nslave0:ip=127.0.0.1,port=7482,state=offline,offset=0,lag=0\r\n"),
                info);
    }

    @Test
    void infoShowsTheSectionsAskedFor() {
        String info = client.send("INFO clients RAFT").received();
        assertTrue(info.startsWith("$# Clients\r\n"));
        assertTrue(info.contains("\r\n\r\n# Raft\r\n"));
        assertFalse(info.contains("# Server"));
    }

    @Test
    void infoShowsTheCurrentClientLimit() {
        assertTrue(client.send("INFO clients").received().contains("\r\nmaxclients:50\r\n"));
        assertEquals("+OK", client.send("CONFIG SET maxclients 70").received());
        assertTrue(client.send("INFO clients").received().contains("\r\nmaxclients:70\r\n"));
    }

    @Test
    void infoReportsLoadingWhileTheStateMachineIsRebuilt() {
        shell.commit("error");
        assertTrue(client.send("INFO persistence").received().contains("loading:1"));
    }

    /** A state machine that declares exactly one command. */
    private record SingleCommandMachine(String name) implements Machine {
        @Override
        public CommandTable commands() {
            return CommandTable.builder()
                    .read(name, Arity.arity(0), (context, command, reply) -> reply.ok())
                    .build();
        }

        @Override
        public void command(Applier applier, Command command) {
            applier.reply(Reply::ok);
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    @ParameterizedTest
    @CsvSource({
        "RAFT SERVER ADD two 127.0.0.1:7482, ADD_VOTER 127.0.0.1:7482",
        "RAFT SERVER ADD two 127.0.0.1:7482 NonVoter, ADD_LEARNER 127.0.0.1:7482",
        "RAFT SERVER REMOVE two, REMOVE two",
        "RAFT SERVER PROMOTE two, PROMOTE two",
        "RAFT SERVER DEMOTE two, DEMOTE two",
    })
    void raftServerMembershipChangesAreAnsweredAsInUhaha(String command, String request) {
        assertEquals("", client.send(command).received());
        assertTrue(shell.loop.calls.contains(request), shell.loop.calls.toString());
        shell.loop.request.complete(null);
        assertEquals("$1", client.received());
    }

    @Test
    void raftServerAddIgnoresTheGivenNodeId() {
        client.send("RAFT SERVER ADD three 127.0.0.1:7482").received();
        shell.loop.request.complete(null);
        assertEquals("$1", client.received());
    }

    @ParameterizedTest
    @CsvSource({
        "RAFT LEADER, $127.0.0.1:7481",
        "RAFT INFO term, *2 $term $3",
        "RAFT INFO ID vot*, *4 $id $one $voter $true",
        "RAFT INFO nothing, *0",
        "RAFT INFO logs*, *4 $logs_behind $2 $logs_loaded_percent $83.3",
        "RAFT SERVER LIST, *2 *8 $id $one $address $127.0.0.1:7481 $leader $true $voter $true *8 $id $two $address"
                + " $127.0.0.1:7482 $leader $false $voter $true",
        "RAFT SNAPSHOT LIST, *0",
        "RAFT SNAPSHOT FILE ../node, -ERR no snapshot has the id '../node': see RAFT SNAPSHOT LIST",
        "RAFT SERVER ADD n h:1 LEARNER, -ERR syntax error: RAFT SERVER ADD id address [VOTER|NONVOTER]",
        "MACHINE x, -ERR syntax error: MACHINE [HUMAN]",
    })
    void uhahaAdminCommandsReturnTheExpectedReplies(String command, String reply) {
        assertEquals(reply, client.send(command).received());
    }

    @Test
    void shutdownGetsNoReplyButEarlierCommandsDo() {
        client.send("inc", "PING", "SHUTDOWN");
        shell.commitAll();
        assertEquals(":1 +PONG", client.received());
        assertTrue(client.connection.closed);
        assertTrue(shell.loop.calls.contains("shutdown"));
    }

    /**
     * These built-in commands were added after the first release, so an existing state machine may already use their
     * names.
     */
    @Test
    void stateMachineCommandOverridesBuiltInCommandOfTheSameName() throws IOException {
        for (Machine machine : List.of(
                new SingleCommandMachine("version"),
                new UndeclaredCommandsMachine(command -> true),
                new UndeclaredCommandsMachine(command -> {
                    if (command.name().equals("version")) {
                        return true;
                    }
                    throw CommandException.unknown(command);
                }))) {
            shell.builtIns.check(machine);
            assertFalse(shell.builtIns.lookUp(Command.of("version")).isBuiltIn());
        }
        shell.builtIns.check(new SingleCommandMachine("other"));
        assertTrue(shell.builtIns.lookUp(Command.of("version")).isBuiltIn());
    }

    /** Otherwise the built-in commands would be unreachable, and no operator could manage users, for example. */
    @Test
    void errorReplyToUnknownCommandsDoesNotOverrideBuiltInCommands() {
        shell.builtIns.check(
                new FixedReplyMachine(name -> name.equals("version") ? "OK" : "ERR unknown command '" + name + "'"));
        assertTrue(shell.builtIns.lookUp(Command.of("acl")).isBuiltIn());
        assertFalse(shell.builtIns.lookUp(Command.of("version")).isBuiltIn());
    }

    @Test
    void stateMachineAcceptingEveryCommandCausesWarningListingOverriddenBuiltIns() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger log = (Logger) LoggerFactory.getLogger(BuiltInCommands.class);
        log.addAppender(lines);
        try {
            shell.builtIns.check(new UndeclaredCommandsMachine(command -> true));
        } finally {
            log.detachAppender(lines);
        }
        assertEquals(1, lines.list.size());
        String line = lines.list.get(0).getFormattedMessage();
        assertTrue(line.startsWith("the machine accepts every command, including some of the node's: acl, "), line);
    }

    /** A state machine that replies at once with a given text, as an error if the text begins with ERR. */
    private record FixedReplyMachine(UnaryOperator<String> text) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            String answer = text.apply(command.name());
            applier.reply(reply -> {
                if (answer.startsWith("ERR ")) {
                    reply.error(answer);
                } else {
                    reply.simple(answer);
                }
            });
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    @Test
    void undeclaredCommandsShadowedByBuiltInsAreDetected() {
        Machine clashing = new UndeclaredCommandsMachine(command -> switch (command.name()) {
            case "time", "note" -> true;
            case "echo" -> !command.string(0).isEmpty();
            case "hello3" -> throw CommandException.wrongNumberOfArguments(command);
            default -> throw CommandException.unknown(command);
        });
        assertEquals(List.of("echo", "time", "hello3"), shell.builtIns.shadowedCommands(clashing));
        assertEquals(
                List.of(),
                shell.builtIns.shadowedCommands(new UndeclaredCommandsMachine(command -> true)),
                "it takes whatever comes");
    }

    @Test
    void shadowedUndeclaredCommandFailsTheStartByDefault() throws IOException {
        Machine clashing = new UndeclaredCommandsMachine(command -> switch (command.name()) {
            case "time", "note" -> true;
            default -> throw CommandException.unknown(command);
        });
        new CommandProcessingFixture(
                        Options.builder().refusesHiddenCommands(false).build())
                .builtIns.check(clashing);
        CommandProcessingFixture strict =
                new CommandProcessingFixture(Options.builder().build());
        HuckException.StartFailed refused =
                assertThrows(HuckException.StartFailed.class, () -> strict.builtIns.check(clashing));
        assertEquals(
                "ERR the machine has commands that never reach it, because the node answers them itself: time. Rename them",
                refused.getMessage());
        assertThrows(
                HuckException.StartFailed.class,
                () -> strict.builtIns.check(new UndeclaredCommandsMachine(command ->
                        command.name().equals("echo") && !command.string(0).isEmpty())));
        strict.builtIns.check(
                new UndeclaredCommandsMachine(command -> command.name().equals("note")));
        strict.builtIns.check(new FixedReplyMachine(name -> "ERR what is " + name.toUpperCase(Locale.ROOT)));
        strict.builtIns.check(new FixedReplyMachine(name -> "ERR " + name + " is not a known command"));
    }

    private record UndeclaredCommandsMachine(Predicate<Command> takes) implements Machine {
        @Override
        public void command(Applier applier, Command command) {
            if (takes.test(command)) {
                applier.reply(Reply::ok);
            }
        }

        @Override
        public Snapshot snapshot() {
            return Snapshot.disabled();
        }

        @Override
        public void restore(DataInput in) {}
    }

    @ParameterizedTest
    @CsvSource({"raftstate, node", "hello3, transport"})
    void shadowedDeclaredCommandFailsTheStart(String name, String whose) throws IOException {
        CommandProcessingFixture clashing =
                new CommandProcessingFixture(new MemoryDisk(), () -> new SingleCommandMachine(name));
        HuckException.StartFailed refused = assertThrows(
                HuckException.StartFailed.class, () -> clashing.builtIns.check(clashing.context.machine()));
        assertEquals(
                "ERR the machine declares the command '" + name + "', which the " + whose
                        + " answers itself: give it another name",
                refused.getMessage());
    }
}

package dev.huck.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.ExactlyOnceClient;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.BufferedReader;
import java.io.DataInput;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A state machine's errors with Huck's codes, on each way to a client. */
@Timeout(60)
@Tag("ci")
class MachineErrorsTest {
    private static final List<String> ERRORS = List.of(
            "BUSY the room is taken",
            "BUSY",
            "UNKNOWN customer",
            "TRY tomorrow",
            "MOVED to Paris",
            "READONLY account",
            "CLUSTERDOWN of grapes",
            "LOADING the truck",
            "MACHINE 7 is broken",
            "OOM pah",
            "NOSESSION today",
            "GAP in the fence",
            "NOREPLY address",
            "ACKNOWLEDGED already",
            "UNBLOCKED already",
            "NOAUTH for this door",
            "NOTFOUND customer",
            "NOTFOUND there is no group named 'choir'",
            "APPERR BUSY twice");

    private static final List<String> WRITES = List.of("throws", "writes", "responds");
    private static final List<String> OTHERS = List.of("reads", "routes", "replies", "prepares");

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(2, Refuser::new).kind("refuser", Refuser::new);

    /** Each command fails with its argument, in another place. */
    private static final class Refuser implements Machine {
        private long writes;

        @Override
        public void command(Applier applier, Command command) {
            String error = command.count() == 0 ? "" : command.string(0);
            switch (command.name()) {
                case "count" -> applier.read((context, same, reply) -> reply.integer(writes), command);
                case "throws" ->
                    applier.write(
                            (context, same, reply) -> {
                                writes++;
                                throw new CommandException(error);
                            },
                            command);
                case "writes" ->
                    applier.write(
                            (context, same, reply) -> {
                                writes++;
                                reply.error(error);
                            },
                            command);
                case "responds" -> applier.write(context -> ++writes, (reply, result) -> reply.error(error));
                case "nests" -> applier.write((context, same, reply) -> nest(error, reply), command);
                case "reads" -> applier.read((context, same, reply) -> reply.error(error), command);
                case "replies" -> applier.reply(reply -> reply.error(error));
                case "prepares" ->
                    applier.prepare(() -> {
                        throw new CommandException(error);
                    });
                case "routes" -> throw new CommandException(error);
                default -> throw CommandException.unknown(command);
            }
        }

        private static void nest(String error, Reply reply) {
            reply.array(1);
            reply.error(error);
        }

        @Override
        public Snapshot snapshot() {
            long copy = writes;
            return out -> out.writeLong(copy);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            writes = in.readLong();
        }
    }

    private static HuckClient connect(String group) {
        return HuckClient.builder()
                .seed(CLUSTER.node(0).address())
                .group(group)
                .timeout(Duration.ofSeconds(10))
                .build();
    }

    private static Answer ask(Client client, String name, Object... arguments) {
        return client.ask(Command.of(name, arguments)).toCompletableFuture().join();
    }

    private static Answer answered(String error) {
        return new Answer(new Result.Error(error), Outcome.ANSWERED);
    }

    private static void assertErrorsArriveAfterOneExecution(Client client) {
        long before = ask(client, "count").result().asLong();
        for (String error : ERRORS) {
            WRITES.forEach(name -> assertEquals(answered(error), ask(client, name, error), name));
            OTHERS.forEach(name -> assertEquals(answered(error), ask(client, name, error), name));
        }
        assertEquals(
                (long) WRITES.size() * ERRORS.size(),
                ask(client, "count").result().asLong() - before);
        assertEquals(
                new Result.Array(List.of(new Result.Error("BUSY inside"))),
                ask(client, "nests", "BUSY inside").result());
    }

    @Test
    void remoteClientGetsTheMachinesErrors() {
        try (HuckClient client = connect("default")) {
            assertErrorsArriveAfterOneExecution(client);
            for (String error : ERRORS) {
                assertEquals(
                        error,
                        assertThrows(CommandException.class, () -> client.call("throws", error))
                                .getMessage());
            }
        }
    }

    @Test
    void errorsPassAFollowerAndANodeWithoutAReplica() {
        CLUSTER.createGroup("far", "refuser", 0);
        try (Client follower = CLUSTER.node(1 - CLUSTER.leader()).client();
                Client relayed = CLUSTER.node(1).groups().client("far");
                HuckClient remote = connect("far")) {
            assertErrorsArriveAfterOneExecution(follower);
            assertErrorsArriveAfterOneExecution(relayed);
            assertErrorsArriveAfterOneExecution(remote);
        }
    }

    @Test
    void sessionReturnsTheMachinesErrorsAlsoToARetry() {
        try (HuckClient client = connect("default");
                ExactlyOnceClient once = client.exactlyOnce()) {
            long session = client.call("RAFT", "SESSION", "OPEN").asLong();
            long before = client.call("count").asLong();
            int number = 0;
            for (String error : ERRORS) {
                assertEquals(answered(error), once.ask(Command.of("throws", error)));
                number++;
                for (int attempt = 0; attempt < 2; attempt++) {
                    assertEquals(
                            answered(error),
                            ask(client, "RAFT", "SESSION", "DO", session, number, number, "writes", error));
                }
            }
            assertEquals(2L * ERRORS.size(), client.call("count").asLong() - before);
            assertEquals(
                    Outcome.REFUSED,
                    ask(client, "RAFT", "SESSION", "DO", session, 99, 1, "writes", "x")
                            .outcome());
        }
    }

    @Test
    void redisClientSeesThePrefixOnlyBeforeAReservedError() throws IOException {
        String address = CLUSTER.node(0).address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("throws BUSY\r\nthrows NOTFOUND\r\n".getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            assertEquals("-APPERR BUSY", in.readLine());
            assertEquals("-NOTFOUND", in.readLine());
        }
    }
}

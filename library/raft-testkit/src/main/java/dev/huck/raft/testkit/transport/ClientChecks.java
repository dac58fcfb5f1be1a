package dev.huck.raft.testkit.transport;

import static dev.huck.raft.testkit.transport.SecurityFixture.options;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.common.HostPort;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/** The tests of what clients can reach: the password, the limits and the ports. */
final class ClientChecks {
    private static final String PASSWORD = "the-password";
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    private ClientChecks() {}

    static void login(SecurityFixture test) throws IOException {
        FakeGateway node = test.startWithAllPorts(options().password(PASSWORD));
        for (String address : node.addresses()) {
            assertFalse(test.serves(node, address), "a command was run before the login at " + address);
            ProtocolClient guesser = test.client(address);
            guesser.send(List.of(Command.of("auth", "wrong"), Command.of("say", "guessed")));
            test.client(address).send(List.of(Command.of("auth", PASSWORD), Command.of("say", address)));
            test.until("a command is run after AUTH with the password", () -> node.hasRun("say " + address));
            assertFalse(test.serves(node, address), "one client's login has admitted another at " + address);
            assertFalse(node.hasRun("say guessed"), "a command was run after a wrong password at " + address);
        }
    }

    static void ownCommands(SecurityFixture test) throws IOException {
        FakeGateway node = test.start(options().password(PASSWORD));
        Collection<CommandSpec> own = node.transport.commands();
        for (CommandSpec spec : own) {
            boolean hasSubcommands = own.stream().anyMatch(other -> other.name().startsWith(spec.name() + "|"));
            Command command = hasSubcommands || spec.flags().contains("no_auth") ? null : validCommand(spec);
            if (command == null) {
                continue;
            }
            int before = node.refusals.get();
            try (ProtocolClient client = test.client(node.transport.address())) {
                client.send(List.of(command));
                test.until(
                        "the transport asks Session.refusal before it answers " + spec.name(),
                        () -> node.refusals.get() > before);
            }
        }
    }

    /** Guesses arguments; null if they are invalid, because an invalid command may be refused without the engine. */
    private static @Nullable Command validCommand(CommandSpec spec) {
        List<String> words = new ArrayList<>(List.of(spec.name().split("\\|", -1)));
        String name = words.remove(0);
        while (words.size() < spec.arity().least()) {
            words.add("0");
        }
        Command command = Command.of(name, words.toArray());
        try {
            spec.accept(command);
            return command;
        } catch (CommandException invalid) {
            return null;
        }
    }

    static void sizes(SecurityFixture test) throws IOException {
        FakeGateway node = test.startWithAllPorts(options().maxArguments(10).maxCommandBytes(4096));
        for (String address : node.addresses()) {
            assertTrue(test.serves(node, address, "x".repeat(1000), "y"), "a command within the limits was refused");
            assertFalse(test.serves(node, address, Collections.nCopies(20, "x").toArray()), "maxArguments is ignored");
            assertFalse(test.serves(node, address, "x".repeat(8192)), "maxCommandBytes is ignored");
        }
    }

    static void connections(SecurityFixture test) throws IOException {
        FakeGateway node = test.startWithAllPorts(options().maxConnections(2));
        for (int i = 0; i < 2; i++) {
            assertTrue(test.serves(node, node.transport.address()), "a client within maxConnections was refused");
        }
        for (String address : node.addresses()) {
            assertFalse(test.serves(node, address), "maxConnections is ignored at " + address);
        }
    }

    static void output(SecurityFixture test) throws IOException {
        FakeGateway node = test.start(options().maxOutputBytes(1 << 20));
        assertTrue(test.serves(node, node.transport.address()), "a client was not served");
        FakeGateway.RecordingSession session = node.sessions.get(0);
        // 32 MiB are more than the operating system buffers, and less than the default limit.
        for (int i = 0; i < 512 && session.closed.get() == 0; i++) {
            session.push(new byte[64 << 10]);
        }
        test.until("a client that exceeds maxOutputBytes is disconnected", () -> session.closed.get() > 0);
    }

    static void idleTimeout(SecurityFixture test) throws IOException {
        FakeGateway node = test.start(options().idleTimeout(SHORT_TIMEOUT));
        test.until("a client is served", () -> test.serves(node, node.transport.address()));
        test.until(
                "a client is disconnected after idleTimeout",
                () -> node.sessions.stream().allMatch(session -> session.closed.get() > 0));
    }

    static void partialCommandTimeout(SecurityFixture test) throws IOException {
        FakeGateway patient = test.start(options());
        RecordingProxy recorder = test.proxy(patient.transport.address(), null);
        assertTrue(test.serves(patient, recorder.address(), "x".repeat(100)), "a client was not served");
        byte[] command = recorder.firstSent();
        FakeGateway node = test.start(options().partialCommandTimeout(SHORT_TIMEOUT));
        HostPort address = HostPort.parse(node.transport.address()).orElseThrow();
        try (Socket socket = new Socket(address.host(), address.port())) {
            socket.setSoTimeout((int) test.timeout().toMillis());
            socket.getOutputStream().write(command, 0, command.length - 10);
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (SocketTimeoutException e) {
            fail("a client with half a command is not disconnected after partialCommandTimeout");
        } catch (SocketException reset) {
            // The transport has disconnected the client.
        }
    }

    static void clusterPorts(SecurityFixture test) throws IOException {
        FakeGateway node = test.startWithAllPorts(options());
        for (String address : node.addresses()) {
            assertTrue(test.serves(node, address), "a client was not served at " + address);
        }
        assertEquals(
                List.of(-1, 0),
                node.sessions.stream()
                        .map(session -> session.connection.clusterPortIndex())
                        .toList(),
                "clusterPortIndex() at the node's port and at its cluster port");
    }

    /** A port can't be bound at a second loopback address while a transport listens on all addresses. */
    static void listeningAddress(SecurityFixture test) throws IOException {
        if (!canBindSecondAddress(0)) {
            throw new TestAbortedException("this machine lacks the loopback address 127.0.0.2");
        }
        for (String address : test.startWithAllPorts(options()).addresses()) {
            assertTrue(
                    canBindSecondAddress(HostPort.parse(address).orElseThrow().port()),
                    "the transport was given " + address + ", and also listens on other addresses");
        }
    }

    private static boolean canBindSecondAddress(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(false);
            socket.bind(new InetSocketAddress("127.0.0.2", port));
            return true;
        } catch (BindException e) {
            return false;
        }
    }
}

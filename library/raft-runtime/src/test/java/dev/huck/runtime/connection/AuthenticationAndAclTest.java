package dev.huck.runtime.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who may log in to a node, and what happens to connected clients when ACL users change. */
class AuthenticationAndAclTest {
    private static final String SECRET = "the password of the node";
    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";
    private static final long TENTH_OF_SECOND = TimeUnit.MILLISECONDS.toNanos(100);

    private CommandProcessingFixture shell;
    private TestClient owner;

    @BeforeEach
    void start() throws IOException {
        shell = new CommandProcessingFixture(Options.builder().password(SECRET).build());
        shell.boot();
        shell.machines.start(0);
        shell.manualThread.run();
        owner = shell.connect();
        assertNull(login(owner, null, SECRET));
    }

    private static String login(TestClient guest, String user, String password) {
        return guest.session.login(user, password.getBytes(StandardCharsets.UTF_8));
    }

    /** Commits all submitted writes, and returns the replies that the client has received. */
    private String received(TestClient guest) {
        shell.manualThread.run();
        while (!shell.loop.submitted.isEmpty()) {
            shell.commitAll();
            shell.manualThread.run();
        }
        return guest.received();
    }

    private void set(String rules) {
        assertEquals("+OK", received(owner.send("ACL SETUSER " + rules)));
    }

    @Test
    void engineAnswersAuthInOrderIfTheTransportDoesNot() {
        set("app on >pen +ping");
        assertEquals(
                "-NOAUTH Authentication required. -" + WRONG_PASSWORD + " +OK +PONG",
                received(shell.connect().send("PING", "AUTH app pencil", "AUTH app pen", "PING")));
    }

    @Test
    void machineGetsItsOwnAuthOnlyFromClientsThatNeedNoLogin() throws IOException {
        CommandTable table = CommandTable.builder()
                .read("auth", Arity.arity(1), (context, command, reply) -> reply.simple("MACHINE"))
                .build();
        Supplier<Machine> machine = () -> new Machine() {
            @Override
            public CommandTable commands() {
                return table;
            }

            @Override
            public void command(Applier applier, Command command) {
                applier.reply(reply -> reply.simple("MACHINE"));
            }

            @Override
            public Snapshot snapshot() {
                return out -> {};
            }

            @Override
            public void restore(DataInput in) {}
        };
        for (boolean hasPassword : new boolean[] {false, true}) {
            shell = new CommandProcessingFixture(
                    (hasPassword ? Options.builder().password("pen") : Options.builder()).build(), machine);
            shell.boot();
            shell.machines.start(0);
            assertEquals(
                    hasPassword ? "+OK +OK" : "+MACHINE +MACHINE",
                    received(shell.connect().send("AUTH pen", "AUTH pen")));
        }
    }

    @Test
    void commandsAreRejectedBeforeLogin() {
        TestClient guest = shell.connect();
        assertFalse(guest.session.isLoggedIn());
        assertEquals(
                "-NOAUTH Authentication required. -NOAUTH Authentication required.",
                received(guest.send("ping", "inc")));
        assertEquals("-ERR wrong number of arguments for 'echo' command", received(guest.send("echo")));
        assertEquals("-ERR unknown subcommand 'NIX'. Try ACL HELP.", received(guest.send("acl NIX")));
        assertEquals(WRONG_PASSWORD, login(guest, null, "guess"));
        assertEquals(WRONG_PASSWORD, login(guest, "nobody", SECRET));
        assertNull(login(guest, "default", SECRET));
        assertEquals("+PONG", received(guest.send("ping")));
        guest.session.reset();
        assertEquals("-NOAUTH Authentication required.", received(guest.send("ping")));
    }

    @Test
    void userPermissionsAreEnforcedAndLogHoldsOnlyPasswordHashes() {
        owner.send("ACL SETUSER app on >letmein +ping (+echo)");
        shell.manualThread.run();
        String logged = shell.loop.submitted.get(0).command().toString()
                + words(shell.loop.submitted.get(0).command());
        assertFalse(logged.contains("letmein"), logged);
        assertTrue(logged.contains("#1c8bfe8f801d79745c4631d09fff36c82aa37fc4cce4fc946683d7b336b63032"), logged);
        assertEquals("+OK", received(owner));
        TestClient app = shell.connect();
        assertNull(login(app, "app", "letmein"));
        assertEquals("app", app.session.user());
        assertEquals(
                "+PONG $a -NOPERM User app has no permissions to run the 'time' command",
                received(app.send("ping", "echo a", "time")));
        assertTrue(received(app.send("nix")).startsWith("-ERR unknown command 'nix'"));
        assertEquals("-NOPERM User app has no permissions to run the 'inc' command", received(app.send("inc")));
        set("app -@all");
        assertEquals("-NOPERM User app has no permissions to run the 'ping' command", received(app.send("ping")));
        assertTrue(received(owner.send("acl log")).contains("$reason $command $context $toplevel $object $ping"));
    }

    private static String words(Command command) {
        StringBuilder words = new StringBuilder();
        for (int i = 0; i < command.count(); i++) {
            words.append(' ').append(command.string(i));
        }
        return words.toString();
    }

    @Test
    void noAclRuleLocksOutNodePassword() {
        for (String rule : new String[] {"off", "resetpass", "-@all", "reset"}) {
            set("default " + rule);
            TestClient guest = shell.connect();
            assertNull(login(guest, "default", SECRET), rule);
            assertEquals("+OK", received(guest.send("ACL SETUSER default on +@all ~* &*")), rule);
        }
    }

    @Test
    void firstRuleForDefaultUserKeepsPasswordRequired() {
        set("default ~*");
        TestClient guest = shell.connect();
        assertFalse(guest.session.isLoggedIn());
        assertEquals(WRONG_PASSWORD, login(guest, "default", "any"));
    }

    @Test
    void clientsOfDeletedUsersAreDisconnected() {
        set("app on nopass +@all");
        TestClient app = shell.connect();
        TestClient other = shell.connect();
        assertNull(login(app, "app", ""));
        set("app off");
        assertFalse(app.connection.closed, "a logged-in client stays connected");
        assertEquals(WRONG_PASSWORD, login(other, "app", ""));
        assertEquals(":1", received(owner.send("ACL DELUSER app nobody")));
        assertTrue(app.connection.closed);
        assertFalse(other.connection.closed || owner.connection.closed);
    }

    @Test
    void subscribersThatLoseChannelPermissionAreDisconnected() {
        set("app on nopass +@all &news* &sports");
        TestClient news = shell.connect();
        TestClient sports = shell.connect();
        assertNull(login(news, "app", ""));
        assertNull(login(sports, "app", ""));
        assertEquals("*3 $subscribe $news1 :1", received(news.send("subscribe news1")));
        assertEquals("*3 $subscribe $sports :1", received(sports.send("subscribe sports")));
        assertEquals(
                "-NOPERM No permissions to access a channel",
                received(loggedInAs("app").send("psubscribe n*")));
        set("app resetchannels &news*");
        assertTrue(sports.connection.closed);
        assertFalse(news.connection.closed);
    }

    private TestClient loggedInAs(String name) {
        TestClient guest = shell.connect();
        assertNull(login(guest, name, ""));
        return guest;
    }

    @Test
    void monitorOutputContainsNoPasswords() {
        TestClient monitor = shell.connect();
        assertNull(login(monitor, null, SECRET));
        assertEquals("+OK", received(monitor.send("monitor")));
        received(owner.send("echo hello", "ACL SETUSER app >letmein"));
        String seen = received(monitor);
        assertTrue(seen.contains("hello") && !seen.contains("letmein"), seen);
        assertFalse(received(owner.send("ACL SETUSER app <another")).contains("another"));
        assertFalse(received(owner.send("ACL SETUSER app >an-other -nix")).contains("an-other"));
    }

    @Test
    void monitorShowsNoRefusedCommand() {
        TestClient monitor = shell.connect();
        assertNull(login(monitor, null, SECRET));
        assertEquals("+OK", received(monitor.send("monitor")));
        shell.connect().session.handled(Command.of("echo", "stranger"), 0, "NOAUTH Authentication required.");
        owner.session.handled(Command.of("echo", "denied"), 0, "NOPERM this user may not");
        received(owner.send("echo too many", "subscribe news"));
        received(owner.send("echo subscribed", "ping allowed"));
        String seen = received(monitor);
        assertEquals(2, seen.split("\\[0 ", -1).length - 1, seen);
        assertTrue(seen.contains("news") && seen.contains("allowed"), seen);
    }

    @Test
    void repeatedFailedLoginsAreThrottled() {
        TestClient guest = shell.connect();
        for (int i = 0; i < 5; i++) {
            assertEquals(WRONG_PASSWORD, login(guest, "default", "guess" + i));
            guest.session.reply(sink -> sink.error(WRONG_PASSWORD));
            guest.session.flush();
            assertEquals("-" + WRONG_PASSWORD, guest.received(), "the first failed logins are not delayed");
        }
        long began = shell.manualThread.now();
        int guesses = 0;
        while (shell.manualThread.now() - began < 20 * TENTH_OF_SECOND && guesses < 100) {
            login(guest, "default", "guess");
            guest.session.reply(sink -> sink.error(WRONG_PASSWORD));
            guest.session.flush();
            assertFalse(guest.connection.reading, "nothing more is read meanwhile");
            while (guest.received().isEmpty()) {
                shell.manualThread.advanceTime(TENTH_OF_SECOND / 10);
            }
            assertTrue(guest.connection.reading);
            guesses++;
        }
        assertTrue(guesses <= 21, guesses + " guesses in two seconds");
        assertNull(login(shell.connect(), "default", SECRET), "a correct password is accepted");
    }

    @Test
    void loginThrottleIsSharedAcrossConnections() {
        String answer = WRONG_PASSWORD;
        int guesses = 0;
        while (answer.equals(WRONG_PASSWORD) && guesses < 100) {
            answer = login(shell.connect(), "default", "guess");
            guesses++;
        }
        assertTrue(answer.startsWith("BUSY too many wrong passwords"), answer);
        assertTrue(guesses < 40, guesses + " guesses at once");
        shell.manualThread.advanceTime(50 * TENTH_OF_SECOND);
        assertNull(login(shell.connect(), "default", SECRET));
    }

    /**
     * The application's own client has all permissions; a client that acts for a connection must log in like that
     * connection.
     */
    @Test
    void inProcessProxyClientHasPermissionsOfItsUser() {
        set("app on nopass +ping");
        try (LocalClient guest = new LocalClient(shell.context, shell.machines, "10.0.0.1:5000");
                LocalClient own = new LocalClient(shell.context, shell.machines)) {
            assertEquals("NOAUTH Authentication required.", answer(guest, "ping"));
            assertEquals(WRONG_PASSWORD, answer(guest, "auth", "default", "guess"));
            assertEquals("OK", answer(guest, "auth", "app", "x"));
            assertEquals("PONG", answer(guest, "ping"));
            assertTrue(answer(guest, "time").startsWith("NOPERM"));
            assertEquals("PONG", answer(own, "ping"));
        }
    }

    private String answer(LocalClient client, String name, Object... arguments) {
        CompletableFuture<Answer> answer =
                client.ask(Command.of(name, arguments)).toCompletableFuture();
        shell.manualThread.run();
        Result result = answer.join().result();
        return result instanceof Result.Error error ? error.message() : result.asString();
    }

    @Test
    void snapshotContainsUsersAndKeepsOldFormatWithoutUsers() throws IOException {
        byte[] before = snapshot();
        assertEquals(1, before[0], "older builds read it");
        set("app on >letmein ~a* %R~b* &c +@pubsub -publish (~x +ping)");
        ReplicatedClientState read =
                ReplicatedClientState.read(new DataInputStream(new ByteArrayInputStream(snapshot())));
        assertEquals(
                shell.wiring.replicatedClients().users().get().lines(),
                read.users().get().lines());
        assertNotNull(read.users().get().get("app"));
        received(owner.send("ACL DELUSER app"));
        assertEquals(before.length, snapshot().length);
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        shell.wiring.replicatedClients().capture().writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    /** Otherwise a user who was deleted since the last snapshot could log in for a moment. */
    @Test
    void usersStayUnchangedWhileMachineIsRebuilt() {
        set("app on nopass +ping");
        TestClient app = loggedInAs("app");
        shell.commit("error");
        shell.manualThread.run();
        shell.broken = false;
        shell.manualThread.advanceTime(TENTH_OF_SECOND);
        assertEquals(0, shell.machines.appliedIndex());
        assertEquals("+PONG", app.send("ping").received());
        loggedInAs("app");
        shell.replayAfter(0);
        assertEquals("+PONG", app.send("ping").received());
        assertFalse(app.connection.closed);
    }

    @Test
    void usersCanBeSavedAndLoaded() throws IOException {
        set("app on >letmein ~a* +@pubsub");
        assertEquals("+OK", received(owner.send("ACL SAVE")));
        String list = received(owner.send("ACL LIST"));
        received(owner.send("ACL DELUSER app"));
        TestClient late = shell.connect();
        assertEquals("+OK", received(owner.send("ACL LOAD")));
        assertEquals(list, received(owner.send("ACL LIST")));
        assertNull(login(late, "app", "letmein"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"two words  ", "two words\n", "\ttwo words\u00A0"})
    void startupPasswordIsAcceptedWithAndWithoutItsSurroundingWhitespace(String given) throws IOException {
        shell = new CommandProcessingFixture(Options.builder().password(given).build());
        shell.boot();
        assertNull(login(shell.connect(), null, given));
        assertNull(login(shell.connect(), null, "two words"));
        assertEquals(WRONG_PASSWORD, login(shell.connect(), null, "two words "));
        assertEquals(WRONG_PASSWORD, login(shell.connect(), null, "twowords"));
    }

    @Test
    void startupPasswordOfOnlyWhitespaceDoesNotAllowAnEmptyPassword() throws IOException {
        shell = new CommandProcessingFixture(
                Options.builder().password("\u00A0").build());
        shell.boot();
        assertEquals(WRONG_PASSWORD, login(shell.connect(), null, ""));
    }
}

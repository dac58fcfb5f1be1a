package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandRegistryTest {
    private final CommandRegistry<String> registry = CommandRegistry.<String>builder(CommandRegistryTest::text)
            .group("connection", "@connection")
            .add(CommandSpec.of("ping", Arity.arity(0, 1), "fast").help("Says hello.", "[message]"), "ping")
            .container("client", "Connections.")
            .add(
                    CommandSpec.of("client|setname", Arity.arity(2))
                            .check(command -> command.integer(1))
                            .help("Names this one.", "name"),
                    "setname")
            .add(
                    CommandSpec.of("client|kill", Arity.atLeast(2), "admin")
                            .help("Closes some.", "ip:port|ID client-id", "[SKIPME YES|NO]"),
                    "kill")
            .group("raft")
            .container("raft", "The cluster.")
            .container("raft|session", "Sessions.")
            .add(CommandSpec.of("raft|session|open", Arity.arity(2)).help("Opens one."), "open")
            .add(CommandSpec.of("command", Arity.atLeast(0)).help("Describes all."), "command")
            .add(
                    CommandSpec.of("command|count", Arity.arity(1))
                            .help("Counts them, with a word about what is counted that does not fit on one line."),
                    "count")
            .build();

    /** Renders a reply as text: the array's size, then its lines. */
    private static String text(Consumer<Reply> respond) {
        List<String> parts = new ArrayList<>();
        respond.accept((Reply) Proxy.newProxyInstance(
                Reply.class.getClassLoader(), new Class<?>[] {Reply.class}, (reply, method, values) -> {
                    parts.add(values[0].toString());
                    return null;
                }));
        return String.join("\n", parts);
    }

    private static Command command(String typed) {
        String[] words = typed.split(" ");
        return Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
    }

    @ParameterizedTest
    @CsvSource({
        "PING, ping",
        "Client SetName 1, setname",
        "client KILL 127.0.0.1:1, kill",
        "raft session OPEN, open",
        "command, command",
        "command count, count",
    })
    void registryFindsCommandsAndSubcommands(String typed, String handler) {
        assertEquals(handler, registry.find(command(typed)));
    }

    @Test
    void registryReturnsNullForAnUnknownCommand() {
        assertNull(registry.find(command("get a")));
        assertNull(registry.find(command("client|setname a")), "a full name is not what clients send");
        assertNull(registry.spec(command("get a")));
        assertNull(registry.spec(command("client list")));
    }

    @ParameterizedTest
    @CsvSource({
        "ping a b, ERR wrong number of arguments for 'ping' command",
        "client, ERR wrong number of arguments for 'client' command",
        "CLIENT SETNAME, ERR wrong number of arguments for 'client|setname' command",
        "client setname 1 2, ERR wrong number of arguments for 'client|setname' command",
        "client Nope x, ERR unknown subcommand 'Nope'. Try CLIENT HELP.",
        "raft session, ERR wrong number of arguments for 'raft|session' command",
        "raft session x, ERR unknown subcommand 'x'. Try RAFT SESSION HELP.",
        "command nope, ERR unknown subcommand 'nope'. Try COMMAND HELP.",
        "client setname x, ERR value is not an integer or out of range",
    })
    void invalidCommandsAreRejectedWithRedisErrorMessages(String typed, String message) {
        CommandException refused = assertThrows(CommandException.class, () -> registry.find(command(typed)));
        assertEquals(message, refused.getMessage());
    }

    @Test
    void helpIsGeneratedFromTheCommandDescriptions() {
        assertEquals("""
                7
                CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:
                SETNAME <name>
                    Names this one.
                KILL <ip:port>|ID <client-id> [SKIPME YES|NO]
                    Closes some.
                HELP
                    Prints this help.""", registry.find(command("client help")));
        assertEquals("""
                8
                COMMAND <subcommand> [<arg> [value] [opt] ...]. Subcommands are:
                (no subcommand)
                    Describes all.
                COUNT
                    Counts them, with a word about what is counted that does not fit on one
                    line.
                HELP
                    Prints this help.""", registry.find(command("command help")));
    }

    @Test
    void aclCategoriesComeFromTheGroupAndTheFlags() {
        CommandSpec kill = registry.spec(command("client kill x"));
        assertEquals("connection", kill.group());
        assertEquals(Set.of("@admin", "@connection", "@dangerous", "@slow"), kill.allCategories());
        assertEquals(Set.of("@slow"), registry.spec(command("client")).allCategories());
        assertEquals(
                Set.of("@connection", "@slow"),
                registry.spec(command("client help")).allCategories());
        assertEquals(
                Set.of("@connection", "@fast"), registry.spec(command("ping")).allCategories());
    }

    @Test
    void subcommandNeedsItsParentAndCanBeDeclaredOnlyOnce() {
        CommandRegistry.Builder<String> builder = CommandRegistry.builder(reply -> "");
        CommandSpec get = CommandSpec.of("config|get", Arity.arity(2));
        assertThrows(IllegalArgumentException.class, () -> builder.add(get, ""));
        builder.container("config", "Settings.").add(get, "");
        assertThrows(IllegalArgumentException.class, () -> builder.add(get, ""));
    }
}

package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the replies of {@code COMMAND} have the structure that Redis clients parse. */
final class CommandIntrospectionCommandsTest {
    private static final String GET = "$get :1 %s1 +readonly :0 :0 :0 %s2 +@read +@slow *0 *0 *0";
    private CommandProcessingFixture shell;
    private TestClient client;
    private TestClient resp3;

    @BeforeEach
    void connect() throws IOException {
        shell = new CommandProcessingFixture();
        client = shell.connect();
        resp3 = shell.new TestClient(true);
    }

    @Test
    void commandInfoHasTenFields() {
        assertEquals(
                "*1 *10 " + GET.replace("%s", "*"),
                client.send("COMMAND INFO GET").received());
        assertEquals(
                "*1 *10 " + GET.replace("%s", "~"),
                resp3.send("COMMAND INFO get").received());
    }

    @Test
    void adminCommandsAreServedWhileFullAndTheirFlagIsHiddenFromClients() {
        for (String line : new String[] {"ACL LIST", "COMMAND", "CONFIG GET maxclients", "INFO", "RAFT nosuch"}) {
            assertTrue(client.session.servesWhileFull(CommandProcessingFixture.command(line)), line);
        }
        for (String line : new String[] {"PING", "GET", "CLUSTER INFO", "RAFTSTATE", "SHUTDOWN", "nosuch"}) {
            assertFalse(client.session.servesWhileFull(CommandProcessingFixture.command(line)), line);
        }
        assertFalse(client.send("COMMAND").received().contains("while_full"));
    }

    @Test
    void clientsDoNotSeeTheFlagsForChannelsAndReservedNames() {
        String all = client.send("COMMAND").received();
        for (String flag : new String[] {"channel_first", "channels_only", "patterns_only", "reserved"}) {
            assertFalse(all.contains(flag), flag);
        }
    }

    @Test
    void keysAreDescribedByPositionsAndByKeySpecs() {
        assertEquals(
                "*1 *10 $add :2 *1 +write :1 :1 :1 *2 +@slow +@write *0 *1 *6 $flags *3 +RW +access +update"
                        + " $begin_search *4 $type $index $spec *2 $index :1"
                        + " $find_keys *4 $type $range $spec *6 $lastkey :0 $keystep :1 $limit :0 *0",
                client.send("COMMAND INFO add").received());
    }

    @Test
    void commandInfoOfAnUnknownCommandIsNull() {
        assertTrue(client.send("COMMAND INFO nosuch get").received().startsWith("*2 *-1 *10 $get"));
        assertTrue(resp3.send("COMMAND INFO nosuch get").received().startsWith("*2 _ *10 $get"));
    }

    @Test
    void commandWithoutArgumentsListsAsManyCommandsAsCommandCount() {
        String count = client.send("COMMAND COUNT").received().substring(1);
        assertTrue(client.send("COMMAND").received().startsWith("*" + count + " *10 $add"));
    }

    @Test
    void subcommandsAreTheTenthFieldOfTheirCommand() {
        String index = "*10 $raft|index :2 *0 :0 :0 :0 *2 +@raft +@slow *0 *0 *0";
        assertEquals("*1 " + index, client.send("COMMAND INFO raft|index").received());
        String raft = client.send("COMMAND INFO raft").received();
        assertTrue(raft.startsWith("*1 *10 $raft :-2 *0 :0 :0 :0 *1 +@slow *0 *0 *"), raft);
        assertTrue(raft.contains(index), raft);
        assertTrue(
                raft.contains("*10 $raft|session :-3 *0 :0 :0 :0 *1 +@slow *0 *0 *6 *10 $raft|session|open :3 "), raft);
    }

    @Test
    void docsHaveHelpAndArguments() {
        assertEquals(
                "*2 $add *8 $summary $Adds. $since $1.0.0 $group $application"
                        + " $arguments *1 *6 $name $number $type $key $key_spec_index :0",
                client.send("COMMAND DOCS add").received());
        assertEquals(
                "%1 $ping %4 $summary $Checks that the node responds. $since $1.0.0 $group $connection"
                        + " $arguments *1 %3 $name $message $type $string $flags ~1 +optional",
                resp3.send("COMMAND DOCS PING").received());
    }

    @Test
    void docsOfACommandIncludeItsSubcommands() {
        String docs = client.send("COMMAND DOCS raft").received();
        assertTrue(docs.contains(" $group $raft $subcommands *"), docs);
        assertEquals(
                docs.indexOf("$subcommands"), docs.lastIndexOf("$subcommands"), "redis-cli has room for one level");
        assertTrue(
                docs.contains(" $raft|replace *8 $summary $Replaces a member by a new voter. $since $1.0.0 $group"
                        + " $raft $arguments *3 *4 $name $member $type $string *4 $name $address $type $string *6 $name"
                        + " $step $type $string $flags *2 +multiple +optional"),
                docs);
    }

    @Test
    void docsOfAnUnknownCommandAreLeftOut() {
        assertEquals("*0", client.send("COMMAND DOCS nosuch").received());
    }

    @ParameterizedTest
    @CsvSource({
        "COMMAND GETKEYS add 5, *1 $5",
        "COMMAND GETKEYS get, -ERR The command has no key arguments",
        "COMMAND GETKEYS nosuch, -ERR Invalid command specified",
        "COMMAND GETKEYS add, -ERR Invalid number of arguments specified for command",
        "COMMAND GETKEYS, -ERR wrong number of arguments for 'command|getkeys' command",
        "COMMAND GETKEYS RAFT CONFIG, -ERR The command has no key arguments",
        "COMMAND GETKEYS RAFT NOSUCH, -ERR Invalid command specified",
        "COMMAND GETKEYSANDFLAGS add 5, *1 *2 $5 *3 +RW +access +update",
        "COMMAND LIST FILTERBY PATTERN raft|session|*o*, *3 $raft|session|open $raft|session|do $raft|session|close",
        "COMMAND LIST FILTERBY PATTERN raft*peer, *2 $raftaddpeer $raftremovepeer",
        "COMMAND LIST FILTERBY ACLCAT read, *2 $get $lolwut",
        "COMMAND LIST FILTERBY MODULE x, *0",
        "COMMAND LIST FILTERBY, -ERR syntax error",
        "COMMAND FOO, -ERR unknown subcommand 'FOO'. Try COMMAND HELP.",
    })
    void commandSubcommandReturnsTheExpectedReply(String command, String reply) {
        assertEquals(reply, client.send(command).received());
    }
}

package dev.huck.runtime.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

class AclGroupRuleTest {
    private static final CommandSpec GET =
            CommandSpec.of("get", Arity.arity(1), "readonly").keys(1, 1, 1);
    private static final CommandSpec PING = CommandSpec.of("ping", Arity.arity(0));
    private static final CommandSpec USE = CommandSpec.of("raft|group|use", Arity.arity(3));
    private static final CommandSpec DROP = CommandSpec.of("raft|group|drop", Arity.arity(3), "admin");

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }

    private static AclUser user(String rules) throws AclRuleException {
        return AclRuleParser.apply(AclUser.NEW, words(rules), KnownCommandNames.ANY);
    }

    private static boolean allows(AclUser user, String group, CommandSpec spec, String line) {
        Command command =
                Command.of(words(line).get(0), words(line).stream().skip(1).toArray());
        return user.check(spec, command, AclScope.of(spec, command, group)) == null;
    }

    @Test
    void selectorAppliesOnlyInItsGroups() throws AclRuleException {
        AclUser user = user("group=a,team-* ~* &* +@all (group=b ~public +get)");

        assertFalse(user.hasAllPermissions());
        assertTrue(allows(user, "a", GET, "get k"));
        assertTrue(allows(user, "team-7", GET, "get k"));
        assertTrue(allows(user, "b", GET, "get public"));
        assertFalse(allows(user, "b", GET, "get k"));
        assertFalse(allows(user, "ab", GET, "get k"));
        assertFalse(allows(user, "default", GET, "get k"));
        assertTrue(user.maySubscribe("a", new byte[] {'c'}, false));
        assertFalse(user.maySubscribe("b", new byte[] {'c'}, false));
        assertFalse(user.mayReadKey("default", new byte[] {'k'}));
    }

    @Test
    void limitedUserCanConnectAndSelectItsGroupButManagesNoGroup() throws AclRuleException {
        AclUser user = user("group=a ~* +@all");

        assertTrue(allows(user, "default", PING, "ping"));
        assertTrue(allows(user, "default", USE, "raft group use a"));
        assertFalse(allows(user, "a", USE, "raft group use b"));
        assertFalse(allows(user, "a", DROP, "raft group drop b"));
        assertFalse(allows(user("group=default ~* +@all"), "default", DROP, "raft group drop b"));
        assertTrue(allows(user("group=a allgroups +@all"), "default", DROP, "raft group drop b"));
    }

    @Test
    void selectorWithoutCommandsGivesNoGroup() throws AclRuleException {
        AclUser user = user("(group=a +get)");

        assertTrue(user.mayUseGroup("a"));
        assertFalse(user.mayUseGroup("b"));
        assertTrue(user("on").mayUseGroup("shard-1"));
    }

    @Test
    void rulesArePrintedOnlyWhenTheyLimitGroups() throws AclRuleException {
        assertEquals("off resetchannels -@all", user("group=a allgroups").toString());
        assertEquals("off resetchannels -@all", user("group=a,*").toString());
        AclUser user = user("group=x GROUP=a,B,a (resetgroups +get)");
        assertEquals("off resetchannels group=a,B -@all (resetchannels resetgroups -@all +get)", user.toString());
        assertEquals(user, user(user.toString()));
    }

    @Test
    void rulesForTheLogHaveNoPasswordsAndNoOtherGroups() throws AclRuleException {
        assertEquals(
                "off resetchannels -@all (~k resetchannels group=b -@all +get)",
                user("on >secret group=a ~* +@all (group=b ~k +get)")
                        .permissionsIn("b")
                        .toString());
    }

    @Test
    void invalidNamesAreRefused() {
        for (String rule : words("group= group=a, group=a*b group=a/b group=**")) {
            assertThrows(AclRuleException.class, () -> user(rule), rule);
        }
    }
}

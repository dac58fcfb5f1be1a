package dev.huck.runtime.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.command.KeySpec;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each of Redis's ACL rules. */
class AclRuleParserTest {
    static final CommandSpec GET =
            spec("get", "readonly", "fast").keys(KeySpec.at(1).access("RO", "access"));
    static final CommandSpec DEL =
            spec("del", "write").keys(KeySpec.range(1, -1, 1).access("RM", "delete"));
    static final CommandSpec LIST = spec("client|list", "admin");
    static final CommandSpec SELECT = spec("select", "fast");
    static final CommandSpec EXEC = spec("transaction", "write", "internal");
    static final KnownCommandNames KNOWN =
            KnownCommandNames.of(List.of(GET, DEL, spec("client"), LIST, spec("client|id"), SELECT, EXEC), false);

    private static CommandSpec spec(String name, String... flags) {
        return CommandSpec.of(name, Arity.atLeast(0), flags);
    }

    static AclUser user(String... rules) throws AclRuleException {
        return AclRuleParser.apply(AclUser.NEW, List.of(rules), KNOWN);
    }

    private static boolean isAllowed(AclUser user, CommandSpec spec, String... words) {
        Command command = Command.of(words[0], (Object[]) Arrays.copyOfRange(words, 1, words.length));
        return user.check(spec, command, AclScope.of(spec, command, "default")) == null;
    }

    @Test
    void commandFlagsRatherThanNamesDecideWhichArgumentsAreChannels() throws AclRuleException {
        AclUser user = user("+@all", "&a*");
        assertTrue(isAllowed(user, spec("tell", "channel_first"), "tell", "a1", "b"));
        assertFalse(isAllowed(user, spec("tell", "channel_first"), "tell", "b", "a1"));
        assertTrue(isAllowed(user, spec("hear", "channels_only"), "hear", "a1", "a2"));
        assertFalse(isAllowed(user, spec("hear", "channels_only"), "hear", "a1", "b"));
        assertTrue(isAllowed(user, spec("hear", "patterns_only"), "hear", "a*"));
        assertFalse(isAllowed(user, spec("hear", "patterns_only"), "hear", "a1*"));
        assertTrue(isAllowed(user, spec("publish"), "publish", "b"));
    }

    @ParameterizedTest
    @CsvSource({
        "on >pw, on #30c952fab122c3f9759f02a6d95c3758b246b4fee239957b2d4fee46e26170c4 resetchannels -@all",
        "nopass >pw <pw, off resetchannels -@all",
        "ON NOPASS ALLKEYS ALLCHANNELS ALLCOMMANDS, on nopass ~* &* +@all",
        "~a %R~b %W~b %W~c, off ~a ~b %W~c resetchannels -@all",
        "~a ~* resetkeys ~b, off ~b resetchannels -@all",
        "&a &a &b, off resetchannels &a &b -@all",
        "+get +client|list +client -GET, off resetchannels -@all +client -get",
        "+@read +@all, off resetchannels +@all",
        "(+get ~a) clearselectors ( +del ), off resetchannels -@all (resetchannels -@all +del)",
        "on nopass reset, off sanitize-payload resetchannels -@all",
    })
    void rulesAreShownAsRedisShowsThem(String rules, String shown) throws AclRuleException {
        AclUser user = user(rules.split(" "));
        assertEquals(shown, user.toString());
        assertEquals(user, AclRuleParser.apply(AclUser.NEW, user.rules(), KNOWN), "the same again");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '=',
            value = {
                "+nix=Error in ACL SETUSER modifier '+nix': Unknown command or category name in ACL",
                "-select|0=Error in ACL SETUSER modifier '-select|0': Unknown command or category name in ACL",
                "+client|id|x=Error in ACL SETUSER modifier '+client|id|x': Allowing first-arg of a subcommand is not"
                        + " supported",
                "%X~a=Error in ACL SETUSER modifier '%X~a': Syntax error",
                "(on)=Error in ACL SETUSER modifier '(on)': Syntax error",
                "<pw=Error in ACL SETUSER modifier '<(redacted)': The password you are trying to remove from the user does"
                        + " not exist",
                "#0A=Error in ACL SETUSER modifier '#0A': The password hash must be exactly 64 characters and contain only"
                        + " lowercase hexadecimal characters",
                "~* ~a=Error in ACL SETUSER modifier '~a': Adding a pattern after the * pattern (or the 'allkeys' flag) is"
                        + " not valid and does not have any effect. Try 'resetkeys' to start with an empty list of"
                        + " patterns",
                "(+get ~a*=Unmatched parenthesis in acl selector starting at '(+get'.",
            })
    void errorNamesTheInvalidRule(String rules, String error) {
        assertEquals(
                error,
                assertThrows(AclRuleException.class, () -> user(rules.split(" ")))
                        .getMessage());
    }

    @Test
    void lastMatchingCommandRuleWins() throws AclRuleException {
        assertTrue(isAllowed(user("+@all", "-@dangerous", "+client|list"), LIST, "client", "list"));
        assertFalse(isAllowed(user("+client", "-client|list"), LIST, "client", "list"));
        assertFalse(isAllowed(user("+client", "-@admin"), LIST, "client", "list"));
        assertTrue(isAllowed(user("~*", "-get", "+@read"), GET, "get", "a"), "as in Redis, the later category wins");
    }

    @Test
    void ruleCanAllowACommandWithOneFirstArgumentOnly() throws AclRuleException {
        AclUser user = user("+select|0");
        assertTrue(isAllowed(user, SELECT, "select", "0"));
        assertFalse(isAllowed(user, SELECT, "select", "1"));
        assertFalse(isAllowed(user, SELECT, "select"));
    }

    @Test
    void keyReadAndWritePermissionsAreSeparate() throws AclRuleException {
        AclUser user = user("+@all", "%R~r*", "%W~w*");
        assertTrue(isAllowed(user, GET, "get", "r1") && isAllowed(user, DEL, "del", "w1", "w2"));
        assertFalse(isAllowed(user, GET, "get", "w1"));
        assertEquals(
                "User app has no permissions to access the 'r1' key",
                user.check(DEL, Command.of("del", "w1", "r1"), new AclScope("default", false))
                        .explanation("app"));
    }

    /** An example is {@code SORT a GET b*}, whose keys depend on the sorted elements. */
    @Test
    void commandWithDataDependentKeysNeedsAccessToAllKeys() throws AclRuleException {
        CommandSpec sort = spec("sort", "readonly")
                .keys(
                        KeySpec.at(1).access("RO", "access"),
                        KeySpec.after("GET", 2, 0, 0).access("RO", "access", "not_key", "incomplete"));
        AclUser some = user("+@all", "~a*");
        assertTrue(isAllowed(some, sort, "sort", "a"));
        assertFalse(isAllowed(some, sort, "sort", "a", "get", "a*"));
        assertTrue(isAllowed(user("+@all", "~*"), sort, "sort", "a", "get", "a*"));
    }

    @Test
    void oneSelectorMustAllowBothTheCommandAndItsKeys() throws AclRuleException {
        AclUser user = user("+get", "~a", "(+del ~b)");
        assertTrue(isAllowed(user, GET, "get", "a") && isAllowed(user, DEL, "del", "b"));
        assertFalse(isAllowed(user, GET, "get", "b") || isAllowed(user, DEL, "del", "a"));
    }

    /** The keys of an undeclared command are unknown. */
    @Test
    void undeclaredCommandNeedsPermissionForItsNameAndAllKeys() throws AclRuleException {
        KnownCommandNames open = KnownCommandNames.of(List.of(), true);
        assertTrue(isAllowed(AclRuleParser.apply(AclUser.NEW, List.of("+ticket", "~*"), open), null, "ticket"));
        assertTrue(isAllowed(user("+@all", "-@dangerous", "~*"), null, "ticket"));
        assertFalse(isAllowed(user("+@slow", "+@write", "~*"), null, "ticket"));
        assertFalse(isAllowed(user("+@all", "~a*"), null, "ticket"));
    }

    @Test
    void internalCommandIsAllowedOnlyForUsersWithAllPermissions() throws AclRuleException {
        assertFalse(isAllowed(user("+@all", "~a*", "&*"), EXEC, "transaction"));
        assertFalse(isAllowed(user("+transaction", "~*", "&*"), EXEC, "transaction"));
        assertTrue(isAllowed(user("+@all", "~*", "&*"), EXEC, "transaction"));
    }

    @Test
    void passwordsAreHashedBeforeRulesAreReplicated() {
        String hash = PasswordHashes.hash(Latin1Strings.bytes("pw"));
        assertEquals(
                List.of("on", "#" + hash, "!" + hash, "(~a", ">b)", "#" + hash),
                AclRuleParser.withoutPasswords(List.of("on", ">pw", "<pw", "(~a", ">b)", ">pw")));
    }

    /** Earlier commands of the same client may still be in flight and change the user. */
    @Test
    void earlyCheckRefusesOnlyRulesThatAreInvalidForEveryUser() throws AclRuleException {
        AclRuleParser.check(List.of("<pw", "!" + "0".repeat(64), "~*", "~a"), KNOWN);
        assertThrows(AclRuleException.class, () -> AclRuleParser.check(List.of("~a", "+nix"), KNOWN));
    }

    @Test
    void aclFileIsLoadedCompletelyOrNotAtAll() throws AclRuleException {
        AclUserTable table = AclFileFormat.read("users.acl", "user a on >pw ~x +get\n\n  user b  off\n", KNOWN);
        assertEquals(List.of("a", "b"), List.copyOf(table.users().keySet()));
        assertEquals(table, AclFileFormat.read("users.acl", AclFileFormat.write(table), KNOWN));
        String error = assertThrows(
                        AclRuleException.class,
                        () -> AclFileFormat.read(
                                "users.acl", "user a on\nuser b on +nix\nb on\nuser a off\nuser c (+get\n", KNOWN))
                .getMessage();
        assertTrue(error.contains("users.acl:2: ") && error.contains("'+nix': Unknown command"), error);
        assertTrue(error.contains("users.acl:3 should start with user keyword"), error);
        assertTrue(error.contains("WARNING: Duplicate user 'a' found on line 4."), error);
        assertTrue(error.contains("users.acl:5: ") && error.endsWith("ACL rules was performed"), error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aclFileMayHaveAByteOrderMarkAndWindowsLineEnds(String charset) throws AclRuleException {
        String saved = Latin1Strings.of("\uFEFFuser a on >wörter \r\nuser b\r\n".getBytes(Charset.forName(charset)));
        assertEquals(read(Latin1Strings.of("user a on >wörter\nuser b\n")), read(saved));
    }

    @Test
    void tabsInAnAclFileSeparateWords() throws AclRuleException {
        assertEquals(read("user a on >pw ~x +get"), read("user a\ton >pw\t~x \t+get"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \r\n\n", "\uFEFF"})
    void aclFileWithoutUsersIsRefused(String text) {
        assertEquals(
                "users.acl defines no user, so nothing was changed; use ACL DELUSER to delete users",
                assertThrows(AclRuleException.class, () -> read(Latin1Strings.of(text)))
                        .getMessage());
    }

    @Test
    void rulesMayNameRedisCommandsThatHuckLacksButNoMisspelledOnes() throws AclRuleException {
        AclUser user = user("+@all", "~*", "-DEBUG", "-module|load", "+replicaof");
        assertEquals("off ~* resetchannels +@all -debug -module|load +replicaof", user.toString());
        assertTrue(isAllowed(user, GET, "get", "a"));
        assertThrows(AclRuleException.class, () -> user("+@all", "-dell"));
    }

    private static AclUserTable read(String text) throws AclRuleException {
        return AclFileFormat.read("users.acl", text, KNOWN);
    }

    @Test
    void fileMayHaveCommentsAsPeopleTypeThem() throws AclRuleException {
        String hash = "#" + "ab".repeat(32);
        AclUserTable clean = AclFileFormat.read("users.acl", "user a on >p#w ~x +get\nuser b on " + hash + "\n", KNOWN);
        String typed =
                "\uFEFF# the shop, \u00C5rhus\r\n\r\n  #user old on\r\nuser a on >p#w ~x +get  # since May\r\n\t\r\nUSER\tb on "
                        + hash + " #";
        assertEquals(clean, AclFileFormat.read("users.acl", Latin1Strings.of(typed), KNOWN));
        assertThrows(AclRuleException.class, () -> AclFileFormat.read("users.acl", "# user a on\n", KNOWN));
    }
}

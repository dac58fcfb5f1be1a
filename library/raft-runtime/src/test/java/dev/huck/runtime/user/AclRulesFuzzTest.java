package dev.huck.runtime.user;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random ACL rules are either applied or refused with an error, and a user is unchanged after being printed, saved or
 * replicated. Part of {@code bin/huck-fuzz}.
 */
@Tag("fuzz")
class AclRulesFuzzTest {
    private static final int ROUNDS = 20_000;
    private static final long NANOS = Long.getLong("huck.fuzz.seconds", 0) * 1_000_000_000L;
    private static final long SEED = Long.getLong("huck.seed", 1);

    private static final String[] PIECES = {
        "on",
        "off",
        "nopass",
        "resetpass",
        "reset",
        "clearselectors",
        "allkeys",
        "resetkeys",
        "allchannels",
        "resetchannels",
        "+@all",
        "-@all",
        "+@read",
        "-@write",
        "+get",
        "-del",
        "+client",
        "-client|list",
        "+select|0",
        "+client|id|x",
        "+",
        "-",
        "~",
        "~*",
        "~a*",
        "~[a",
        "%R~*",
        "%W~*",
        "%RW~b",
        "%",
        "%R",
        "&",
        "&*",
        "&n?ws",
        ">",
        ">pw",
        "<pw",
        "#",
        "!",
        "(",
        ")",
        "(+get",
        "~x)",
        "(%R~r* +@all)",
        "()",
        " ",
        "\n",
        "\0",
        "\u00ff",
        "|",
        "@",
        "*",
        "sanitize-payload"
    };

    private final SplittableRandom random = new SplittableRandom(SEED);

    private List<String> rules() {
        List<String> rules = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            StringBuilder rule = new StringBuilder(PIECES[random.nextInt(PIECES.length)]);
            while (random.nextInt(6) == 0) {
                rule.insert(random.nextInt(rule.length() + 1), PIECES[random.nextInt(PIECES.length)]);
            }
            if (random.nextInt(10) == 0) {
                rule.insert(random.nextInt(rule.length() + 1), (char) random.nextInt(256));
            }
            rules.add(rule.toString());
        }
        return rules;
    }

    @Test
    void everyRuleIsAppliedOrRefused() throws IOException {
        AclUser user = AclUser.NEW;
        int applied = 0;
        long end = System.nanoTime() + NANOS;
        for (int round = 0; round < ROUNDS || System.nanoTime() - end < 0; round++) {
            List<String> rules = rules();
            String what = "round " + round + " of -Dhuck.seed=" + SEED + ": " + rules + " for " + user;
            try {
                AclUser changed = AclRuleParser.apply(user, rules, AclRuleParserTest.KNOWN);
                assertEquals(
                        changed,
                        AclRuleParser.apply(user, AclRuleParser.withoutPasswords(rules), KnownCommandNames.ANY),
                        what);
                assertRoundTrips(changed, what);
                user = changed;
                applied++;
            } catch (AclRuleException e) {
                assertTrue(String.valueOf(e.getMessage()).length() > 10, what);
            } catch (RuntimeException | StackOverflowError e) {
                fail(what, e);
            }
            if (random.nextInt(20) == 0) {
                user = AclUser.NEW;
            }
        }
        assertTrue(applied > ROUNDS / 10, applied + " of " + ROUNDS + " were applied");
    }

    private void assertRoundTrips(AclUser user, String what) throws AclRuleException, IOException {
        assertEquals(user, AclRuleParser.apply(AclUser.NEW, user.rules(), KnownCommandNames.ANY), what);
        AclUserTable table = new AclUserTable(
                AclUserTable.EMPTY.set("u", List.of(), user.rules()).users());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.writeTo(new DataOutputStream(bytes));
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        assertEquals(AclUserTable.FORMAT, in.readByte());
        assertEquals(table, AclUserTable.read(in), what);
        assertEquals(table, AclFileFormat.read("file", AclFileFormat.write(table), KnownCommandNames.ANY), what);
        for (CommandSpec spec : List.of(AclRuleParserTest.GET, AclRuleParserTest.DEL, AclRuleParserTest.SELECT)) {
            Command command = Command.of(spec.name(), "a", random.nextInt(3));
            boolean mayAll = user.hasAllPermissions();
            assertTrue(!mayAll || user.check(spec, command, AclScope.of(spec, command, "default")) == null, what);
        }
    }
}

package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the subcommands that modify a directory: {@code repair}, {@code convert} and {@code force-config}. */
@SuppressWarnings("try") // Some nodes are opened only so that they join.
@Tag("ci")
class LogToolModifyingCommandsTest {
    private static final String MARKER_WORD = "a word that is found again";

    @TempDir
    private Path folder;

    /**
     * The term in which the cluster of {@link #createDamagedMember} stored its first words: 2, unless a slow disk caused another
     * election.
     */
    private long firstTerm;

    /** The final content of that cluster. A word whose outcome was unknown is sent again, and may appear twice. */
    private String words;

    private Path data() {
        return folder.resolve("data");
    }

    private static String otherBackend(String backend) {
        return switch (backend) {
            case "segment" -> "chronicle";
            case "lmdb" -> "segment";
            default -> "lmdb";
        };
    }

    private static String allWords(Node node) throws Exception {
        return NodeDirectoryFixtures.ask(node, "all").asString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void convertedLogHasTheSameEntriesAndTheOldLogIsKept(String backend) throws Exception {
        Options options =
                NodeDirectoryFixtures.options(data(), backend).logTailBytes(0).build();
        NodeDirectoryFixtures.run(options, node -> {
            NodeDirectoryFixtures.add(node, "one", "two");
            NodeDirectoryFixtures.snapshot(node);
            NodeDirectoryFixtures.add(node, "three", "four");
        });
        String before = HuckLogInvocation.of("dump", data()).out();
        HuckLogInvocation convert =
                HuckLogInvocation.withInput("yes\n", "convert", "--to", otherBackend(backend), data());
        assertEquals(0, convert.code(), convert.err());
        assertTrue(convert.out().contains("log." + backend), convert.out());
        assertTrue(Files.isDirectory(data().resolve("log." + backend)));
        assertEquals(before, HuckLogInvocation.of("dump", data()).out());
        assertTrue(HuckLogInvocation.of("info", data()).out().contains("backend        " + otherBackend(backend)));
        assertEquals(0, HuckLogInvocation.of("verify", data()).code());
        // The option still names the old log store, but the store found on disk takes precedence.
        NodeDirectoryFixtures.run(options, node -> {
            assertEquals("one two three four", allWords(node));
            NodeDirectoryFixtures.add(node, "five");
        });
        HuckLogInvocation again = HuckLogInvocation.of("convert", "--to", otherBackend(backend), data());
        assertEquals(0, again.code());
        assertEquals("The log already uses that log store.", again.lastLine());
    }

    @Test
    void repairRebuildsADamagedIndexWithoutLosingEntries() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> {
            for (int i = 0; i < 300; i++) {
                NodeDirectoryFixtures.add(node, "word-" + i);
            }
        });
        String before = HuckLogInvocation.of("dump", data()).out();
        CorruptionTarget.INDEX.corrupt(data(), 1, DiskCorruption.BIT_FLIP);
        assertEquals(1, HuckLogInvocation.of("verify", data()).code());
        HuckLogInvocation repair = HuckLogInvocation.of("repair", "--yes", data());
        assertEquals(0, repair.code(), repair.err());
        assertTrue(repair.out().contains("Rewrite the log's files"), repair.out());
        assertEquals(0, HuckLogInvocation.of("verify", data()).code());
        assertEquals(before, HuckLogInvocation.of("dump", data()).out());
    }

    @Test
    void interruptedConversionIsCompletedOrDiscardedByTheNextStart() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one"));
        assertEquals(
                0,
                HuckLogInvocation.of("convert", "--yes", "--to", "chronicle", data())
                        .code());
        // Simulates a crash after the old log was moved away and before the copy took its name.
        Files.move(data().resolve("log"), data().resolve("log.next"));
        Map<String, String> before = NodeDirectoryFixtures.fingerprint(data());
        assertEquals(0, HuckLogInvocation.of("verify", data()).code());
        assertEquals(before, NodeDirectoryFixtures.fingerprint(data()));
        NodeDirectoryFixtures.run(data(), "lmdb", node -> {
            assertEquals("one", allWords(node));
            NodeDirectoryFixtures.add(node, "two");
        });
        assertFalse(Files.exists(data().resolve("log.next")));
        // Simulates a crash before the old log was moved away. The node continues with the old log, and must delete the
        // outdated copy.
        Files.move(data().resolve("log.lmdb"), data().resolve("log.next"));
        NodeDirectoryFixtures.run(data(), "lmdb", node -> assertEquals("one two", allWords(node)));
        assertFalse(Files.exists(data().resolve("log.next")));
        assertTrue(HuckLogInvocation.of("info", data()).out().contains("backend        chronicle"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void repairLeavesTheDamagedLogOfANodeWithoutPeersUnchanged(String backend) throws Exception {
        NodeDirectoryFixtures.run(data(), backend, node -> NodeDirectoryFixtures.add(node, "one", MARKER_WORD));
        NodeDirectoryFixtures.damage(data(), MARKER_WORD);
        String before = HuckLogInvocation.of("verify", data()).out();
        HuckLogInvocation repair = HuckLogInvocation.of("repair", "--yes", data());
        assertEquals(1, repair.code(), repair.out());
        assertTrue(repair.err().contains("no other node is known to have it"), repair.err());
        assertEquals(before, HuckLogInvocation.of("verify", data()).out());
        assertFalse(Files.exists(data().resolve("log.bad")));
    }

    @Test
    void repairRewritesADamagedCopyOfTheNodeFileOnlyAfterConfirmation() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one"));
        NodeDirectoryFixtures.flipBit(data().resolve("node"), 100);
        Map<String, String> before = NodeDirectoryFixtures.fingerprint(data());
        HuckLogInvocation no = HuckLogInvocation.withInput("no\n", "repair", data());
        assertEquals(2, no.code());
        assertEquals(
                "Nothing was changed.", no.lines().get(no.lines().size() - 1).replaceFirst(".*: ", ""));
        assertEquals(before, NodeDirectoryFixtures.fingerprint(data()));
        assertEquals(0, HuckLogInvocation.withInput("yes\n", "repair", data()).code());
        assertEquals(0, HuckLogInvocation.of("verify", data()).code());
        HuckLogInvocation again = HuckLogInvocation.of("repair", data());
        assertEquals(0, again.code());
        assertEquals("Nothing is damaged: there is nothing to repair.", again.lastLine());
    }

    @Test
    void forceConfigMakesAMemberServeItsDataAloneAndAcceptNewMembers() throws Exception {
        Path second = folder.resolve("second");
        Options first =
                NodeDirectoryFixtures.options(data(), "lmdb").id("first").build();
        NodeDirectoryFixtures.run(first, node -> {
            NodeDirectoryFixtures.add(node, "one", "two");
            try (Node joined = Node.open(
                    NodeDirectoryFixtures.options(second, "chronicle")
                            .id("second")
                            .join(node.address())
                            .build(),
                    WordListMachine::new)) {
                awaitVoters(node, 2);
                NodeDirectoryFixtures.add(node, "three");
            }
        });
        HuckLogInvocation no = HuckLogInvocation.withInput("yes\n", "force-config", second);
        assertEquals(2, no.code());
        HuckLogInvocation forced = HuckLogInvocation.withInput("force\n", "force-config", second);
        assertEquals(0, forced.code(), forced.err());
        assertTrue(forced.out().contains("Never start one of them with its old directory again"), forced.out());
        HuckLogInvocation verify = HuckLogInvocation.of("verify", second);
        assertEquals(0, verify.code(), verify.out());
        NodeDirectoryFixtures.run(
                NodeDirectoryFixtures.options(second, "chronicle").build(), node -> {
                    NodeDirectoryFixtures.add(node, "four");
                    assertTrue(allWords(node).startsWith("one two"), allWords(node));
                    assertTrue(allWords(node).endsWith("four"), allWords(node));
                    Options third = NodeDirectoryFixtures.options(folder.resolve("third"), "lmdb")
                            .id("first")
                            .join(node.address())
                            .build();
                    try (Node joined = Node.open(third, WordListMachine::new)) {
                        awaitVoters(node, 2);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void forceConfigBeforeDropsACommandAndAllLaterEntries(String backend) throws Exception {
        NodeDirectoryFixtures.run(data(), backend, node -> {
            NodeDirectoryFixtures.add(node, "one");
            NodeDirectoryFixtures.snapshot(node);
            NodeDirectoryFixtures.add(node, "two", "endless", "three");
        });
        String index = HuckLogInvocation.of("dump", data())
                .out()
                .lines()
                .filter(line -> line.endsWith("endless"))
                .findFirst()
                .orElseThrow()
                .split(" ")[0];
        Map<String, String> before = NodeDirectoryFixtures.fingerprint(data());
        Map.of("1", "is past entry 1", "999", "log ends with", index + ":1", "has 1 commands", "soon", "such as 129")
                .forEach((place, why) -> {
                    HuckLogInvocation refused =
                            HuckLogInvocation.of("force-config", "--yes", "--before", place, data());
                    assertEquals(2, refused.code());
                    assertTrue(refused.err().contains(why), refused.err());
                });
        assertEquals(before, NodeDirectoryFixtures.fingerprint(data()));

        HuckLogInvocation forced = HuckLogInvocation.of("force-config", "--yes", "--before", index, data());
        assertEquals(0, forced.code(), forced.err());
        assertTrue(Files.isDirectory(data().resolve("log.bad")));
        assertEquals(0, HuckLogInvocation.of("verify", data()).code());
        NodeDirectoryFixtures.run(NodeDirectoryFixtures.options(data(), backend).build(), node -> {
            NodeDirectoryFixtures.add(node, "four");
            assertTrue(allWords(node).matches("(one )+(two )+four( four)*"), allWords(node));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void forceConfigKeepsTheEntriesBeforeTheDamage(String backend) throws Exception {
        NodeDirectoryFixtures.run(data(), backend, node -> {
            NodeDirectoryFixtures.add(node, "one");
            NodeDirectoryFixtures.snapshot(node);
            NodeDirectoryFixtures.add(node, "two", MARKER_WORD, "lost with it");
        });
        NodeDirectoryFixtures.damage(data(), MARKER_WORD);
        HuckLogInvocation forced = HuckLogInvocation.of("force-config", "--yes", data());
        assertEquals(0, forced.code(), forced.err());
        assertTrue(forced.out().contains("log.bad"), forced.out());
        assertTrue(Files.isDirectory(data().resolve("log.bad")));
        assertEquals(0, HuckLogInvocation.of("verify", data()).code());
        NodeDirectoryFixtures.run(NodeDirectoryFixtures.options(data(), backend).build(), node -> {
            assertTrue(allWords(node).matches("one( two)?"), allWords(node));
            NodeDirectoryFixtures.add(node, "three");
        });
    }

    @Test
    void singleNodeWithOutdatedNodeFileIsRecoveredByForceConfigWithoutLoss() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one"));
        byte[] earlier = Files.readAllBytes(data().resolve("node"));
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "two"));
        Files.write(data().resolve("node"), earlier);
        HuckException refusal = assertThrows(
                HuckException.class,
                () -> NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "three")));
        assertTrue(refusal.getMessage().contains("huck-log force-config DIR"), refusal.getMessage());
        HuckLogInvocation repair = HuckLogInvocation.of("repair", "--yes", data());
        assertEquals(1, repair.code(), repair.out());
        assertTrue(repair.err().contains("huck-log force-config DIR"), repair.err());
        assertEquals(0, HuckLogInvocation.of("force-config", "--yes", data()).code());
        NodeDirectoryFixtures.run(data(), "lmdb", node -> assertEquals("one two", allWords(node)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeThatLostItsNodeFileRefusesToStartAndIsRecoveredByForceConfig(boolean missing) throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one", "two"));
        Path file = data().resolve("node");
        if (missing) {
            Files.delete(file);
        } else {
            Files.write(file, new byte[(int) Files.size(file)]);
        }
        Map<String, String> before = NodeDirectoryFixtures.fingerprint(data().resolve("log"));
        HuckException refusal = assertThrows(
                HuckException.class,
                () -> NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "three")));
        assertTrue(refusal.getMessage().contains(missing ? "is missing" : "are damaged"), refusal.getMessage());
        assertTrue(refusal.getMessage().contains("huck-log force-config DIR"), refusal.getMessage());
        assertEquals(
                before.keySet(),
                NodeDirectoryFixtures.fingerprint(data().resolve("log")).keySet());
        HuckLogInvocation repair = HuckLogInvocation.of("repair", "--yes", data());
        assertTrue(repair.err().contains(refusal.getMessage().substring("ERR ".length())), repair.err());
        assertEquals(0, HuckLogInvocation.of("force-config", "--yes", data()).code());
        NodeDirectoryFixtures.run(data(), "lmdb", node -> {
            NodeDirectoryFixtures.add(node, "three");
            assertEquals("one two three", allWords(node));
        });
    }

    @Test
    void forceConfigGivesAMemberWithUnknownIdentityANewId() throws Exception {
        Path second = createDamagedMember(true);
        Files.delete(second.resolve("node"));
        HuckLogInvocation forced = HuckLogInvocation.of("force-config", "--yes", second);
        assertEquals(0, forced.code(), forced.err());
        assertTrue(forced.out().contains("this node is survivor"), forced.out());
        NodeDirectoryFixtures.run(NodeDirectoryFixtures.options(second, "lmdb").build(), node -> {
            NodeDirectoryFixtures.add(node, "three");
            assertTrue(allWords(node).startsWith("one") && allWords(node).endsWith("three"), allWords(node));
            long deadline = System.nanoTime() + 60_000_000_000L;
            while (!node.status().members().get(0).address().equals(node.address())) {
                assertTrue(System.nanoTime() < deadline, () -> node.status().toString());
                Thread.sleep(10);
            }
        });
    }

    @Test
    void forceConfigContinuesFromTheSnapshotIfTheLogIsMissing() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> {
            NodeDirectoryFixtures.add(node, "one");
            NodeDirectoryFixtures.snapshot(node);
            NodeDirectoryFixtures.add(node, "two");
        });
        Files.move(data().resolve("log"), folder.resolve("elsewhere"));
        assertEquals(0, HuckLogInvocation.of("force-config", "--yes", data()).code());
        NodeDirectoryFixtures.run(data(), "lmdb", node -> {
            assertEquals("one", allWords(node));
            NodeDirectoryFixtures.add(node, "three");
        });
    }

    /** Returns the directory of a stopped member of a two-node cluster, with one damaged log entry. */
    private Path createDamagedMember(boolean snapshot) throws Exception {
        Path second = folder.resolve("second");
        NodeDirectoryFixtures.run(NodeDirectoryFixtures.options(data(), "lmdb").build(), node -> {
            NodeDirectoryFixtures.add(node, "one", MARKER_WORD);
            firstTerm = node.status().term();
            Options options = NodeDirectoryFixtures.options(second, "lmdb")
                    .id("second")
                    .join(node.address())
                    .build();
            try (Node joined = Node.open(options, WordListMachine::new)) {
                awaitVoters(node, 2);
                if (snapshot) {
                    NodeDirectoryFixtures.snapshot(joined);
                }
                NodeDirectoryFixtures.add(node, "two");
                words = allWords(node);
                assertTrue(words.startsWith("one " + MARKER_WORD + " two"), words);
                long last = node.status().lastIndex();
                while (joined.status().appliedIndex() < last) {
                    Thread.sleep(10);
                }
            }
        });
        NodeDirectoryFixtures.damage(second, MARKER_WORD);
        return second;
    }

    @Test
    void repairReportsTheLostEntriesAndTruncatesTheLogAtTheDamage() throws Exception {
        Path second = createDamagedMember(false);
        assertEquals(1, HuckLogInvocation.of("verify", second).code());
        HuckLogInvocation repair = HuckLogInvocation.withInput("yes\n", "repair", second);
        assertEquals(0, repair.code(), repair.err());
        assertTrue(repair.out().contains("Truncate the log before entry 4"), repair.out());
        assertTrue(repair.out().contains("1 entries are lost here"), repair.out());
        HuckLogInvocation verify = HuckLogInvocation.of("verify", second);
        assertEquals("entries=3 first=1 last=3 term=" + firstTerm + " corrupt=0", verify.lastLine());
        assertTrue(
                HuckLogInvocation.of("info", second).out().contains("\nlost "),
                HuckLogInvocation.of("info", second).out());
        assertEquals(0, HuckLogInvocation.of("force-config", "--yes", second).code());
        NodeDirectoryFixtures.run(
                NodeDirectoryFixtures.options(second, "lmdb").build(), node -> assertEquals("one", allWords(node)));
    }

    @Test
    void forceConfigKeepsTheSalvagedTailOfARepairedLog() throws Exception {
        Path second = createDamagedMember(true);
        assertEquals(0, HuckLogInvocation.of("repair", "--yes", second).code());
        assertTrue(Files.exists(second.resolve("remnant")));
        assertEquals(0, HuckLogInvocation.of("force-config", "--yes", second).code());
        NodeDirectoryFixtures.run(
                NodeDirectoryFixtures.options(second, "lmdb").build(), node -> assertEquals(words, allWords(node)));
    }

    private static void awaitVoters(Node node, int count) throws InterruptedException {
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (node.status().members().stream().filter(member -> member.voter()).count() != count) {
            assertTrue(System.nanoTime() < deadline, () -> node.status().toString());
            Thread.sleep(20);
        }
    }
}

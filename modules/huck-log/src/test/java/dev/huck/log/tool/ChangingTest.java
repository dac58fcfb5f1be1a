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
class ChangingTest {
    private static final String MARK = "a word that is found again";

    @TempDir
    private Path folder;

    /**
     * The term in which the cluster of {@link #member} stored its first words: 2, unless a slow disk caused another
     * election.
     */
    private long firstTerm;

    /** The final content of that cluster. A word whose outcome was unknown is sent again, and may appear twice. */
    private String words;

    private Path data() {
        return folder.resolve("data");
    }

    private static String other(String backend) {
        return switch (backend) {
            case "segment" -> "chronicle";
            case "lmdb" -> "segment";
            default -> "lmdb";
        };
    }

    private static String all(Node node) throws Exception {
        return Directories.ask(node, "all").asString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void aLogThatWasMovedHoldsTheSameAndTheOldOneIsKept(String backend) throws Exception {
        Options options = Directories.options(data(), backend).logTailBytes(0).build();
        Directories.run(options, node -> {
            Directories.add(node, "one", "two");
            Directories.snapshot(node);
            Directories.add(node, "three", "four");
        });
        String before = Run.of("dump", data()).out();
        Run convert = Run.typing("yes\n", "convert", "--to", other(backend), data());
        assertEquals(0, convert.code(), convert.err());
        assertTrue(convert.out().contains("log." + backend), convert.out());
        assertTrue(Files.isDirectory(data().resolve("log." + backend)));
        assertEquals(before, Run.of("dump", data()).out());
        assertTrue(Run.of("info", data()).out().contains("backend        " + other(backend)));
        assertEquals(0, Run.of("verify", data()).code());
        // The option still names the old log store, but the store found on disk takes precedence.
        Directories.run(options, node -> {
            assertEquals("one two three four", all(node));
            Directories.add(node, "five");
        });
        Run again = Run.of("convert", "--to", other(backend), data());
        assertEquals(0, again.code());
        assertEquals("The log already uses that log store.", again.lastLine());
    }

    @Test
    void anIndexThatIsDamagedIsWrittenAnewAndNoEntryIsLost() throws Exception {
        Directories.run(data(), "lmdb", node -> {
            for (int i = 0; i < 300; i++) {
                Directories.add(node, "word-" + i);
            }
        });
        String before = Run.of("dump", data()).out();
        Part.INDEX.harm(data(), 1, Harm.FLIPPED);
        assertEquals(1, Run.of("verify", data()).code());
        Run repair = Run.of("repair", "--yes", data());
        assertEquals(0, repair.code(), repair.err());
        assertTrue(repair.out().contains("Rewrite the log's files"), repair.out());
        assertEquals(0, Run.of("verify", data()).code());
        assertEquals(before, Run.of("dump", data()).out());
    }

    @Test
    void aMoveThatACrashCutShortIsEndedByTheNextStartOrGivenUp() throws Exception {
        Directories.run(data(), "lmdb", node -> Directories.add(node, "one"));
        assertEquals(0, Run.of("convert", "--yes", "--to", "chronicle", data()).code());
        // Simulates a crash after the old log was moved away and before the copy took its name.
        Files.move(data().resolve("log"), data().resolve("log.next"));
        Map<String, String> before = Directories.state(data());
        assertEquals(0, Run.of("verify", data()).code());
        assertEquals(before, Directories.state(data()));
        Directories.run(data(), "lmdb", node -> {
            assertEquals("one", all(node));
            Directories.add(node, "two");
        });
        assertFalse(Files.exists(data().resolve("log.next")));
        // Simulates a crash before the old log was moved away. The node continues with the old log, and must delete the
        // outdated copy.
        Files.move(data().resolve("log.lmdb"), data().resolve("log.next"));
        Directories.run(data(), "lmdb", node -> assertEquals("one two", all(node)));
        assertFalse(Files.exists(data().resolve("log.next")));
        assertTrue(Run.of("info", data()).out().contains("backend        chronicle"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void theDamagedLogOfANodeThatKnowsNobodyStaysAsItIs(String backend) throws Exception {
        Directories.run(data(), backend, node -> Directories.add(node, "one", MARK));
        Directories.damage(data(), MARK);
        String before = Run.of("verify", data()).out();
        Run repair = Run.of("repair", "--yes", data());
        assertEquals(1, repair.code(), repair.out());
        assertTrue(repair.err().contains("no other node is known to have it"), repair.err());
        assertEquals(before, Run.of("verify", data()).out());
        assertFalse(Files.exists(data().resolve("log.bad")));
    }

    @Test
    void aDamagedCopyOfTheNodeFileIsWrittenAnewWhenSomebodySaysYes() throws Exception {
        Directories.run(data(), "lmdb", node -> Directories.add(node, "one"));
        Directories.flip(data().resolve("node"), 100);
        Map<String, String> before = Directories.state(data());
        Run no = Run.typing("no\n", "repair", data());
        assertEquals(2, no.code());
        assertEquals(
                "Nothing was changed.", no.lines().get(no.lines().size() - 1).replaceFirst(".*: ", ""));
        assertEquals(before, Directories.state(data()));
        assertEquals(0, Run.typing("yes\n", "repair", data()).code());
        assertEquals(0, Run.of("verify", data()).code());
        Run again = Run.of("repair", data());
        assertEquals(0, again.code());
        assertEquals("Nothing is damaged: there is nothing to repair.", again.lastLine());
    }

    @Test
    void aNodeThatWasOneOfThreeServesAloneWhatItHadAndTakesNewOnesIn() throws Exception {
        Path second = folder.resolve("second");
        Options first = Directories.options(data(), "lmdb").id("first").build();
        Directories.run(first, node -> {
            Directories.add(node, "one", "two");
            try (Node joined = Node.open(
                    Directories.options(second, "chronicle")
                            .id("second")
                            .join(node.address())
                            .build(),
                    Words::new)) {
                awaitVoters(node, 2);
                Directories.add(node, "three");
            }
        });
        Run no = Run.typing("yes\n", "force-config", second);
        assertEquals(2, no.code());
        Run forced = Run.typing("force\n", "force-config", second);
        assertEquals(0, forced.code(), forced.err());
        assertTrue(forced.out().contains("Never start one of them with its old directory again"), forced.out());
        Run verify = Run.of("verify", second);
        assertEquals(0, verify.code(), verify.out());
        Directories.run(Directories.options(second, "chronicle").build(), node -> {
            Directories.add(node, "four");
            assertTrue(all(node).startsWith("one two"), all(node));
            assertTrue(all(node).endsWith("four"), all(node));
            Options third = Directories.options(folder.resolve("third"), "lmdb")
                    .id("first")
                    .join(node.address())
                    .build();
            try (Node joined = Node.open(third, Words::new)) {
                awaitVoters(node, 2);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void aCommandIsDroppedWithAllAfterIt(String backend) throws Exception {
        Directories.run(data(), backend, node -> {
            Directories.add(node, "one");
            Directories.snapshot(node);
            Directories.add(node, "two", "endless", "three");
        });
        String index = Run.of("dump", data())
                .out()
                .lines()
                .filter(line -> line.endsWith("endless"))
                .findFirst()
                .orElseThrow()
                .split(" ")[0];
        Map<String, String> before = Directories.state(data());
        Map.of("1", "is past entry 1", "999", "log ends with", index + ":1", "has 1 commands", "soon", "such as 129")
                .forEach((place, why) -> {
                    Run refused = Run.of("force-config", "--yes", "--before", place, data());
                    assertEquals(2, refused.code());
                    assertTrue(refused.err().contains(why), refused.err());
                });
        assertEquals(before, Directories.state(data()));

        Run forced = Run.of("force-config", "--yes", "--before", index, data());
        assertEquals(0, forced.code(), forced.err());
        assertTrue(Files.isDirectory(data().resolve("log.bad")));
        assertEquals(0, Run.of("verify", data()).code());
        Directories.run(Directories.options(data(), backend).build(), node -> {
            Directories.add(node, "four");
            assertTrue(all(node).matches("(one )+(two )+four( four)*"), all(node));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void theLastCopyGoesOnWithWhatIsWholeBeforeItsDamage(String backend) throws Exception {
        Directories.run(data(), backend, node -> {
            Directories.add(node, "one");
            Directories.snapshot(node);
            Directories.add(node, "two", MARK, "lost with it");
        });
        Directories.damage(data(), MARK);
        Run forced = Run.of("force-config", "--yes", data());
        assertEquals(0, forced.code(), forced.err());
        assertTrue(forced.out().contains("log.bad"), forced.out());
        assertTrue(Files.isDirectory(data().resolve("log.bad")));
        assertEquals(0, Run.of("verify", data()).code());
        Directories.run(Directories.options(data(), backend).build(), node -> {
            assertTrue(all(node).matches("one( two)?"), all(node));
            Directories.add(node, "three");
        });
    }

    @Test
    void aNodeThatKnowsNobodyAndWhoseVoteIsLostIsToldHowToGoOnAndLosesNothing() throws Exception {
        Directories.run(data(), "lmdb", node -> Directories.add(node, "one"));
        byte[] earlier = Files.readAllBytes(data().resolve("node"));
        Directories.run(data(), "lmdb", node -> Directories.add(node, "two"));
        Files.write(data().resolve("node"), earlier);
        HuckException told = assertThrows(
                HuckException.class, () -> Directories.run(data(), "lmdb", node -> Directories.add(node, "three")));
        assertTrue(told.getMessage().contains("huck-log force-config DIR"), told.getMessage());
        Run repair = Run.of("repair", "--yes", data());
        assertEquals(1, repair.code(), repair.out());
        assertTrue(repair.err().contains("huck-log force-config DIR"), repair.err());
        assertEquals(0, Run.of("force-config", "--yes", data()).code());
        Directories.run(data(), "lmdb", node -> assertEquals("one two", all(node)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whoHasLostItsNodeFileIsRefusedAndToldHowToGoOnAndLosesNothing(boolean missing) throws Exception {
        Directories.run(data(), "lmdb", node -> Directories.add(node, "one", "two"));
        Path file = data().resolve("node");
        if (missing) {
            Files.delete(file);
        } else {
            Files.write(file, new byte[(int) Files.size(file)]);
        }
        Map<String, String> before = Directories.state(data().resolve("log"));
        HuckException told = assertThrows(
                HuckException.class, () -> Directories.run(data(), "lmdb", node -> Directories.add(node, "three")));
        assertTrue(told.getMessage().contains(missing ? "is missing" : "are damaged"), told.getMessage());
        assertTrue(told.getMessage().contains("huck-log force-config DIR"), told.getMessage());
        assertEquals(before.keySet(), Directories.state(data().resolve("log")).keySet());
        Run repair = Run.of("repair", "--yes", data());
        assertTrue(repair.err().contains(told.getMessage().substring("ERR ".length())), repair.err());
        assertEquals(0, Run.of("force-config", "--yes", data()).code());
        Directories.run(data(), "lmdb", node -> {
            Directories.add(node, "three");
            assertEquals("one two three", all(node));
        });
    }

    @Test
    void aMemberOfWhichNobodyCanSayWhichItWasGoesOnUnderANewName() throws Exception {
        Path second = member(true);
        Files.delete(second.resolve("node"));
        Run forced = Run.of("force-config", "--yes", second);
        assertEquals(0, forced.code(), forced.err());
        assertTrue(forced.out().contains("this node is survivor"), forced.out());
        Directories.run(Directories.options(second, "lmdb").build(), node -> {
            Directories.add(node, "three");
            assertTrue(all(node).startsWith("one") && all(node).endsWith("three"), all(node));
            long deadline = System.nanoTime() + 60_000_000_000L;
            while (!node.status().members().get(0).address().equals(node.address())) {
                assertTrue(System.nanoTime() < deadline, () -> node.status().toString());
                Thread.sleep(10);
            }
        });
    }

    @Test
    void aNodeWithoutALogGoesOnFromItsSnapshot() throws Exception {
        Directories.run(data(), "lmdb", node -> {
            Directories.add(node, "one");
            Directories.snapshot(node);
            Directories.add(node, "two");
        });
        Files.move(data().resolve("log"), folder.resolve("elsewhere"));
        assertEquals(0, Run.of("force-config", "--yes", data()).code());
        Directories.run(data(), "lmdb", node -> {
            assertEquals("one", all(node));
            Directories.add(node, "three");
        });
    }

    /** Returns the directory of a stopped member of a two-node cluster, with one damaged log entry. */
    private Path member(boolean snapshot) throws Exception {
        Path second = folder.resolve("second");
        Directories.run(Directories.options(data(), "lmdb").build(), node -> {
            Directories.add(node, "one", MARK);
            firstTerm = node.status().term();
            Options options = Directories.options(second, "lmdb")
                    .id("second")
                    .join(node.address())
                    .build();
            try (Node joined = Node.open(options, Words::new)) {
                awaitVoters(node, 2);
                if (snapshot) {
                    Directories.snapshot(joined);
                }
                Directories.add(node, "two");
                words = all(node);
                assertTrue(words.startsWith("one " + MARK + " two"), words);
                long last = node.status().lastIndex();
                while (joined.status().appliedIndex() < last) {
                    Thread.sleep(10);
                }
            }
        });
        Directories.damage(second, MARK);
        return second;
    }

    @Test
    void whatWasLostOfALogIsSaidAndOnlyThatIsCutOut() throws Exception {
        Path second = member(false);
        assertEquals(1, Run.of("verify", second).code());
        Run repair = Run.typing("yes\n", "repair", second);
        assertEquals(0, repair.code(), repair.err());
        assertTrue(repair.out().contains("Truncate the log before entry 4"), repair.out());
        assertTrue(repair.out().contains("1 entries are lost here"), repair.out());
        Run verify = Run.of("verify", second);
        assertEquals("entries=3 first=1 last=3 term=" + firstTerm + " corrupt=0", verify.lastLine());
        assertTrue(
                Run.of("info", second).out().contains("\nlost "),
                Run.of("info", second).out());
        assertEquals(0, Run.of("force-config", "--yes", second).code());
        Directories.run(Directories.options(second, "lmdb").build(), node -> assertEquals("one", all(node)));
    }

    @Test
    void whatIsLeftBesideALogThatWasCutOffIsNotLostToANewCluster() throws Exception {
        Path second = member(true);
        assertEquals(0, Run.of("repair", "--yes", second).code());
        assertTrue(Files.exists(second.resolve("remnant")));
        assertEquals(0, Run.of("force-config", "--yes", second).code());
        Directories.run(Directories.options(second, "lmdb").build(), node -> assertEquals(words, all(node)));
    }

    private static void awaitVoters(Node node, int count) throws InterruptedException {
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (node.status().members().stream().filter(member -> member.voter()).count() != count) {
            assertTrue(System.nanoTime() < deadline, () -> node.status().toString());
            Thread.sleep(20);
        }
    }
}

package dev.huck.log.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the read-only subcommands: {@code info}, {@code verify} and {@code dump}. */
class LogToolReadOnlyCommandsTest {
    @TempDir
    private Path folder;

    private Path data() {
        return folder.resolve("data");
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    @Tag("ci")
    void readOnlyAndUnconfirmedCommandsChangeNoFile(String backend) throws Exception {
        NodeDirectoryFixtures.run(data(), backend, node -> {
            NodeDirectoryFixtures.add(node, "one", "two");
            NodeDirectoryFixtures.snapshot(node);
            NodeDirectoryFixtures.add(node, "three");
        });
        Map<String, String> before = NodeDirectoryFixtures.fingerprint(data());
        HuckLogInvocation info = HuckLogInvocation.of("info", data());
        assertEquals(0, info.code(), info.err());
        assertTrue(info.out().contains(backend), info.out());
        HuckLogInvocation verify = HuckLogInvocation.of("verify", data());
        assertEquals(0, verify.code(), verify.err());
        HuckLogInvocation dump = HuckLogInvocation.of("dump", data());
        assertEquals(0, dump.code(), dump.err());
        HuckLogInvocation.withInput("no\n", "force-config", data());
        HuckLogInvocation.withInput("no\n", "convert", "--to", backend.equals("lmdb") ? "chronicle" : "lmdb", data());
        assertEquals(before, NodeDirectoryFixtures.fingerprint(data()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"segment", "lmdb", "chronicle"})
    void verifyEndsWithASummaryLineOfTheLog(String backend) throws Exception {
        NodeDirectoryFixtures.run(data(), backend, node -> NodeDirectoryFixtures.add(node, "one", "two"));
        HuckLogInvocation verify = HuckLogInvocation.of("verify", data());
        // The log holds the configuration, the leader's no-op entry, and two commands.
        assertEquals(List.of("entries=4 first=1 last=4 term=2 corrupt=0"), verify.lines());
    }

    @Test
    void verifyNamesEveryDamagedEntryWithItsIndexAndFile() throws Exception {
        String first = "a word that is found again";
        String second = "another word that is found";
        NodeDirectoryFixtures.run(
                data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one", first, "two", second, "three"));
        NodeDirectoryFixtures.damage(data(), first);
        NodeDirectoryFixtures.damage(data(), second);
        HuckLogInvocation verify = HuckLogInvocation.of("verify", data());
        assertEquals(1, verify.code());
        assertEquals(3, verify.lines().size(), verify.out());
        assertTrue(verify.lines().get(0).startsWith("log: entry 4: " + data().toRealPath()), verify.out());
        assertTrue(verify.lines().get(1).startsWith("log: entry 6: " + data().toRealPath()), verify.out());
        assertEquals("entries=5 first=1 last=7 term=2 corrupt=2", verify.lastLine());
        HuckLogInvocation dump = HuckLogInvocation.of("dump", data());
        assertEquals(1, dump.code());
        assertTrue(dump.out().contains("\n4 ? damaged "), dump.out());
        assertTrue(dump.lastLine().endsWith(" add three"), dump.out());
    }

    @Test
    void verifyNamesADamagedEntryInAChronicleSegment() throws Exception {
        String mark = "a word that is found again";
        NodeDirectoryFixtures.run(data(), "chronicle", node -> NodeDirectoryFixtures.add(node, "one", mark));
        NodeDirectoryFixtures.damage(data(), mark);
        HuckLogInvocation verify = HuckLogInvocation.of("verify", data());
        assertEquals(1, verify.code());
        assertTrue(verify.lines().get(0).startsWith("log: entry 4: "), verify.out());
        assertTrue(verify.lines().get(0).contains(data().toRealPath() + "/log/queue-"), verify.out());
        assertTrue(verify.lastLine().endsWith("corrupt=1"), verify.out());
    }

    @Test
    void verifyReportsEachDamagedCopyOfTheNodeFile() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one"));
        NodeDirectoryFixtures.flipBit(data().resolve("node"), 100);
        HuckLogInvocation one = HuckLogInvocation.of("verify", data());
        assertEquals(1, one.code());
        assertEquals(
                "node: the first of its two copies, at 0, is damaged",
                one.lines().get(0));
        assertTrue(one.lastLine().endsWith("corrupt=1"), one.out());
        NodeDirectoryFixtures.flipBit(data().resolve("node"), 4196);
        HuckLogInvocation both = HuckLogInvocation.of("verify", data());
        assertEquals(
                "node: the second of its two copies, at 4096, is damaged",
                both.lines().get(1));
        assertTrue(both.lastLine().endsWith("corrupt=2"), both.out());
        HuckLogInvocation info = HuckLogInvocation.of("info", data());
        assertEquals(1, info.code());
        assertTrue(info.out().contains("node           ?"), info.out());
    }

    @Test
    void verifyReportsDamagedSnapshotsAndTheGapBeforeTheLog() throws Exception {
        NodeDirectoryFixtures.run(
                NodeDirectoryFixtures.singleNodeOptions(data(), "lmdb")
                        .logTailBytes(0)
                        .build(),
                node -> {
                    NodeDirectoryFixtures.add(node, "one");
                    NodeDirectoryFixtures.snapshot(node);
                    NodeDirectoryFixtures.add(node, "two");
                    NodeDirectoryFixtures.snapshot(node);
                    NodeDirectoryFixtures.add(node, "three");
                });
        HuckLogInvocation whole = HuckLogInvocation.of("verify", data());
        assertTrue(whole.lastLine().matches("entries=\\d first=[2-9] last=5 term=2 corrupt=0"), whole.out());
        List<Path> snapshots;
        try (Stream<Path> list = Files.list(data().resolve("snapshots"))) {
            snapshots = list.sorted().toList();
        }
        Path newest = snapshots.get(1);
        NodeDirectoryFixtures.flipBit(newest, Files.size(newest) - 20);
        HuckLogInvocation one = HuckLogInvocation.of("verify", data());
        assertEquals(1, one.code());
        assertTrue(one.lines().get(0).contains("wrong checksum of the block at offset "), one.out());
        assertTrue(one.lastLine().endsWith("corrupt=1"), one.out());
        NodeDirectoryFixtures.flipBit(snapshots.get(0), 70);
        HuckLogInvocation both = HuckLogInvocation.of("verify", data());
        assertTrue(
                both.lines()
                        .get(2)
                        .matches("log: it starts after entry [1-9], but the newest intact snapshot covers nothing"),
                both.out());
        assertTrue(both.lastLine().endsWith("corrupt=3"), both.out());
        // The log's entries are useless without a snapshot of the earlier state.
        HuckLogInvocation forced = HuckLogInvocation.of("force-config", "--yes", data());
        assertEquals(1, forced.code(), forced.out());
        assertTrue(forced.err().contains("there is no data to continue from"), forced.err());
    }

    @Test
    void verifyReportsAMissingLog() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one"));
        Files.move(data().resolve("log"), folder.resolve("elsewhere"));
        HuckLogInvocation verify = HuckLogInvocation.of("verify", data());
        assertEquals(1, verify.code());
        assertEquals("entries=0 first=0 last=0 term=0 corrupt=1", verify.lastLine());
    }

    @Test
    void directoryInUseAndInvalidArgumentsExitWithCodeTwo() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> {
            HuckLogInvocation verify = HuckLogInvocation.of("verify", data());
            assertEquals(2, verify.code());
            assertTrue(verify.err().contains("is in use"), verify.err());
            NodeDirectoryFixtures.add(node, "it still runs");
        });
        assertEquals(2, HuckLogInvocation.of("verify", folder).code());
        assertEquals(
                2, HuckLogInvocation.of("verify", folder.resolve("nothing")).code());
        assertTrue(Files.notExists(folder.resolve("nothing")));
        HuckLogInvocation log = HuckLogInvocation.of("verify", data().resolve("log"));
        assertEquals(2, log.code());
        assertTrue(log.err().contains("it is part of " + data().toRealPath()), log.err());
        assertEquals(2, HuckLogInvocation.of("verify").code());
        assertEquals(2, HuckLogInvocation.of("verifi", data()).code());
        assertEquals(2, HuckLogInvocation.of("convert", "--to", "paper", data()).code());
    }

    @Test
    void dumpPrintsOneLineForEachCommandInTheRange() throws Exception {
        NodeDirectoryFixtures.run(
                data(),
                "lmdb",
                node -> NodeDirectoryFixtures.add(node, "plain", "two words", "\u001b[2J", "\u00fc", "x".repeat(300)));
        List<String> lines =
                HuckLogInvocation.of("dump", "--from", 3, "--to", 6, data()).lines();
        assertEquals(4, lines.size());
        String[] parts = lines.get(0).split(" ");
        assertEquals(List.of("3", "2", "command"), List.of(parts).subList(0, 3));
        assertTrue(parts[3].matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}Z"), parts[3]);
        assertTrue(lines.get(0).endsWith(" add plain"), lines.get(0));
        assertTrue(lines.get(1).endsWith(" add \"two words\""), lines.get(1));
        assertTrue(lines.get(2).endsWith(" add \"\\x1b[2J\""), lines.get(2));
        assertTrue(lines.get(3).endsWith(" add \u00fc"), lines.get(3));
        HuckLogInvocation last = HuckLogInvocation.of("dump", "--from", 7, data());
        assertTrue(last.lastLine().endsWith("x...(300 bytes)"), last.out());
        HuckLogInvocation all = HuckLogInvocation.of("dump", "--from", 7, "--longest", 0, data());
        assertTrue(all.lastLine().endsWith("x".repeat(300)), all.out());
        assertTrue(HuckLogInvocation.of("dump", data())
                .lines()
                .get(0)
                .matches("1 1 configuration \\S+Z \\S+@127.0.0.1:\\d+=voter"));
    }

    @Test
    void verifyAndInfoPrintJsonOnRequest() throws Exception {
        NodeDirectoryFixtures.run(data(), "lmdb", node -> NodeDirectoryFixtures.add(node, "one"));
        assertEquals(
                "{\"check\":{\"entries\":3,\"first\":1,\"last\":3,\"term\":2,\"corrupt\":0},\"damages\":[]}",
                HuckLogInvocation.of("verify", "--json", data()).lastLine());
        String info = HuckLogInvocation.of("info", "--json", data()).out();
        assertTrue(info.contains("\"backend\":\"lmdb\",\"first\":1,\"last\":3"), info);
        assertTrue(info.matches("(?s).*\"storeId\":\"[0-9a-f]+\".*"), info);
    }
}

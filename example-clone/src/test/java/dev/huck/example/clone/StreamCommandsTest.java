package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.btree.BTreePrefixView;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the stream behaviour that a comparison with Redis can't cover: time, snapshots, the log, and commands that only
 * the clone refuses.
 */
class StreamCommandsTest {
    private final SynchronousTestNode node = new SynchronousTestNode(new CloneMachine());

    private static String ask(SynchronousTestNode node, String line) {
        String[] words = line.split(" ");
        Object[] arguments = Arrays.copyOfRange(words, 1, words.length);
        return String.join(" ", node.ask(Command.of(words[0], arguments)).resp2Tokens());
    }

    private String ask(String line) {
        return ask(node, line);
    }

    @Test
    void generatedIdsUseTheLogTimeAndNeverDecrease() {
        long now = node.clock();
        assertEquals("$" + now + "-0", ask("XADD s * f v"));
        assertEquals("$" + now + "-1", ask("XADD s * f v"));
        node.advanceClock(5);
        assertEquals("$" + (now + 5) + "-0", ask("XADD s * f v"));
        ask("XSETID s " + (now + 100) + "-7");
        assertEquals("$" + (now + 100) + "-8", ask("XADD s * f v"));
    }

    @Test
    void consumerIsSeenAtEveryAttemptAndActiveOnlyWhenItGetsEntries() {
        ask("XADD s 1 f v");
        ask("XGROUP CREATE s g 0");
        ask("XREADGROUP GROUP g c STREAMS s >");
        node.advanceClock(30);
        ask("XREADGROUP GROUP g c STREAMS s >");
        node.advanceClock(5);
        node.send("RESTORE", "copy", 0, ((Result.Bulk) node.send("DUMP", "s")).bytes());
        assertEquals("*1 *8 $name $c $pending :1 $idle :5 $inactive :35", ask("XINFO CONSUMERS s g"));
        assertEquals(ask("XINFO CONSUMERS s g"), ask("XINFO CONSUMERS copy g"));
    }

    @Test
    void pendingEntryCanBeClaimedOnceItHasBeenIdleLongEnough() {
        ask("XADD s 1 f v");
        ask("XGROUP CREATE s g 0");
        ask("XREADGROUP GROUP g dead STREAMS s >");
        node.advanceClock(99);
        assertEquals("*1 *4 $1-0 $dead :99 :1", ask("XPENDING s g - + 10"));
        assertEquals("*0", ask("XCLAIM s g alive 100 1-0"));
        node.advanceClock(1);
        assertEquals("*3 $0-0 *1 *2 $1-0 *2 $f $v *0", ask("XAUTOCLAIM s g alive 100 -"));
        assertEquals("*1 *4 $1-0 $alive :0 :2", ask("XPENDING s g - + 10"));
    }

    @Test
    void xreadWithoutBlockWritesNoLogEntry() {
        ask("XADD s 1 f v");
        int entries = node.log().size();
        assertEquals("*1 *2 $s *1 *2 $1-0 *2 $f $v", ask("XREAD COUNT 5 STREAMS s 0"));
        assertEquals(entries, node.log().size());
    }

    @Test
    void snapshotContainsStreamEntriesBlocksGroupsAndPendingEntries() throws IOException {
        for (int i = 1; i <= 250; i++) {
            ask("XADD s " + i + " f " + (i == 250 ? "long".repeat(100) : i));
        }
        ask("XGROUP CREATE s g 0");
        ask("XREADGROUP GROUP g c COUNT 3 STREAMS s >");
        ask("XDEL s 2");
        ask("XGROUP CREATE empty g $ MKSTREAM");
        SynchronousTestNode restored = SynchronousTestNode.restored(node.snapshot());
        for (String line : List.of("XINFO STREAM s FULL COUNT 0", "XINFO STREAM empty FULL", "XTRIM s MAXLEN ~ 60")) {
            assertEquals(ask(line), ask(restored, line), line);
        }
        assertEquals(":150", ask(restored, "XLEN s"));
        assertEquals("$stream", ask(restored, "OBJECT ENCODING s"));
    }

    @Test
    void removingEntriesAndGroupsLeaksNoStorage() {
        CloneMachine machine = new CloneMachine();
        SynchronousTestNode other = new SynchronousTestNode(machine);
        ask(other, "XGROUP CREATE s kept $ MKSTREAM");
        BTreePrefixView parts = machine.database().elements().collection(1);
        assertEquals(1, parts.size());
        for (int i = 1; i <= 250; i++) {
            ask(other, "XADD s " + i + " f v");
        }
        ask(other, "XGROUP CREATE s g 0");
        ask(other, "XREADGROUP GROUP g c STREAMS s >");
        ask(other, "XGROUP DESTROY s g");
        ask(other, "XTRIM s MAXLEN 1");
        ask(other, "XDEL s 250");
        assertEquals(1, parts.size());
    }

    /**
     * The ACL check covers only the keys after the first occurrence of a keyword such as {@code STREAMS} or
     * {@code STORE}.
     */
    @Test
    void repeatedKeywordThatWouldHideAKeyFromTheAclCheckIsRefused() {
        ask("XGROUP CREATE secret streams 0 MKSTREAM");
        assertTrue(ask("XREADGROUP COUNT 1 GROUP streams c STREAMS secret >").startsWith("-ERR put GROUP first"));
        assertEquals("null array", ask("XREADGROUP GROUP streams c COUNT 1 STREAMS secret >"));
        assertEquals("-ERR syntax error", ask("GEORADIUS places 0 0 1 km STORE allowed STORE secret"));
        assertEquals("+stream", ask("TYPE secret"));
    }
}

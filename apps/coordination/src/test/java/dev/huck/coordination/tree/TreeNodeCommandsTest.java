package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.coordination.CoordinatorShell;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the blob, queue and set commands, in the syntax of Haret's command line. */
class TreeNodeCommandsTest {
    @TempDir
    Path folder;

    private CoordinatorShell shell;

    @BeforeEach
    void start() throws IOException {
        shell = new CoordinatorShell(folder);
    }

    @AfterEach
    void stop() {
        shell.close();
    }

    private String ask(String line) {
        return shell.ask(line);
    }

    /** Sends commands and checks their replies; the arguments alternate between a command and its expected reply. */
    private void assertReplies(String... lines) {
        for (int i = 0; i < lines.length; i += 2) {
            assertEquals(lines[i + 1], ask(lines[i]), lines[i]);
        }
    }

    @Test
    void setCommandsReplyAsInHaretReadme() {
        assertReplies(
                "create set /some/other/node",
                "[OK 0]",
                "set insert /some/other/node hi",
                "[true 1]",
                "set contains /some/other/node hi",
                "[true 1]",
                "set contains /some/other/node h",
                "[false 1]",
                "create set /some/set",
                "[OK 0]",
                "set insert /some/set blah",
                "[true 1]",
                "set intersection /some/set /some/other/node",
                "[]",
                "set union /some/set /some/other/node",
                "[blah hi]");
    }

    @Test
    void setDifferenceIntersectionAndSubsetAreCorrect() {
        assertReplies(
                "create set /a", "[OK 0]",
                "create set /b", "[OK 0]",
                "set insert /a 1", "[true 1]",
                "set insert /a 2", "[true 2]",
                "set insert /a 2", "[false 2]",
                "set insert /b 2", "[true 1]",
                "set insert /b 3", "[true 2]",
                "set difference /a /b", "[1]",
                "set symmetric-difference /a /b", "[1 3]",
                "set intersection /a /b", "[2]",
                "set subset /b /a", "false",
                "set remove /b 3", "[true 3]",
                "set remove /b 3", "[false 3]",
                "set subset /b /a", "true",
                "set superset /b /a", "false",
                "set superset /a /b", "true");
    }

    @Test
    void queuePopsValuesInInsertionOrder() {
        assertReplies(
                "create queue /jobs", "[OK 0]",
                "queue pop /jobs", "[(nil) 0]",
                "queue push /jobs one", "[OK 1]",
                "queue push /jobs two", "[OK 2]",
                "queue front /jobs", "[one 2]",
                "queue back /jobs", "[two 2]",
                "queue len /jobs", "[2 2]",
                "queue pop /jobs", "[one 3]",
                "queue pop /jobs", "[two 4]",
                "queue front /jobs", "[(nil) 4]");
    }

    @Test
    void blobPutCreatesMissingNode() {
        assertReplies(
                "create blob /empty", "[OK 0]",
                "blob size /empty", "[0 0]",
                "blob put /some/node hello", "[OK 0]",
                "blob put /some/node hi", "[OK 1]",
                "blob get /some/node", "[hi 1]",
                "blob size /some/node", "[2 1]",
                "ls", "[/empty 0 /some 1 /some/node 1]",
                "ls /some", "[/some/node 1]",
                "delete /some", "[OK 1]",
                "ls", "[/empty 0]");
    }

    @Test
    void lsPaginatesWithCountAndAfter() {
        assertReplies(
                "blob put /a/b 1", "[OK 0]",
                "blob put /a/b/c 1", "[OK 0]",
                "blob put /a/d 1", "[OK 0]",
                "blob put /e 1", "[OK 0]",
                "ls / COUNT 2", "[/a 2 /a/b 1]",
                "ls / COUNT 2 AFTER /a/b", "[/a/b/c 0 /a/d 0]",
                "ls / COUNT 2 AFTER /a/d", "[/e 0]",
                "ls /a AFTER /a/b/nothing", "[/a/d 0]");
    }

    /** Otherwise a CAS guard could mistake a new node for the deleted node of the same name. */
    @Test
    void recreatedNodeContinuesAboveItsLastVersion() {
        assertReplies(
                "create set /s", "[OK 0]",
                "set insert /s 1", "[true 1]",
                "delete /s", "[OK 1]",
                "create set /s", "[OK 2]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "create set /b | CONFLICT /b exists: a blob",
                "create tree /x | ERR a node is a blob, a queue or a set, not a tree; directories are created automatically",
                "create set /s/below | WRONGTYPE /s is a set, and can't have nodes below it",
                "create set /d | WRONGTYPE /d is a directory; a set can't have nodes below it",
                "set insert /b 1 | WRONGTYPE /b is a blob, not a set",
                "set insert /x 1 | NOTFOUND there is no set /x; CREATE makes one",
                "set union /s /b | WRONGTYPE /b is a blob, not a set",
                "queue push /s 1 | WRONGTYPE /s is a set, not a queue",
                "blob put /s 1 | WRONGTYPE /s is a set, not a blob",
                "blob get /x | NOTFOUND there is no blob /x; CREATE makes one",
                "delete /x | NOTFOUND /x does not exist",
                "ls /x | NOTFOUND /x does not exist",
                "ls /d AFTER /b | ERR /b is not below /d",
                "set insert /s 1 2 | ERR unexpected '2': use SET INSERT path value",
            })
    void invalidNodeCommandIsRefusedWithReason(String command, String error) {
        ask("create set /s");
        ask("create blob /b");
        ask("create blob /d/e");
        assertEquals(error, ask(command));
        assertEquals("[/b 0 /d 0 /d/e 0 /s 0]", ask("ls"), "nothing was done");
    }
}

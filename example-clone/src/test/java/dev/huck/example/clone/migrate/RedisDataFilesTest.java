package dev.huck.example.clone.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.example.clone.migrate.RdbToCommands.CommandSink;
import dev.huck.example.clone.migrate.RedisImportSession.ExistingDataPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RedisDataFilesTest {
    private static final String END = "\377" + "\0".repeat(8);
    /** A dump with the string {@code old} in database 2. */
    private static final String DUMP = "REDIS0009\376\2\0\3old\1v" + END;

    @TempDir
    Path folder;

    private Set<Omission> without = Set.of();
    private final List<String> warnings = new ArrayList<>();

    private static String commands(String... lines) {
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            text.append("*" + words.length + "\r\n");
            for (String word : words) {
                text.append("$" + word.length() + "\r\n" + word + "\r\n");
            }
        }
        return text.toString();
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content, ISO_8859_1);
    }

    private List<String> read(RedisDataFiles files) {
        List<String> found = new ArrayList<>();
        CommandSink sink = each -> found.add(each.database() + " "
                + each.command().name() + " " + each.command().string(0));
        files.read(
                new RdbToCommands(ExistingDataPolicy.REFUSE, 0, true, without, sink, warnings::add),
                new AofToCommands(true, sink));
        return found;
    }

    private List<String> read(String content) throws IOException {
        return read(RedisDataFiles.at(write("data", content), without));
    }

    private void assertRefused(Path given, String reason) {
        String message = assertThrows(MigrationException.class, () -> read(RedisDataFiles.at(given, without)))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void commandsAreReadWithAndWithoutADumpBeforeThem() throws IOException {
        String tail = "#TS:1\r\n" + commands("INCR a", "MULTI", "SELECT 2", "HGETDEL h FIELDS 1 f", "EXEC");
        assertEquals(List.of("0 incr a", "2 hdel h"), read(tail));
        assertEquals(List.of("2 set old", "0 incr a", "2 hdel h"), read(DUMP + tail));
    }

    @Test
    void keyThatMovedFromAnotherShardIsRestored() throws IOException {
        assertEquals(List.of("0 restore k"), read(commands("RESTORE-ASKING k 0 payload")));
    }

    @Test
    void dumpMayEndWithTheReplicationMarker() throws IOException {
        assertEquals(List.of("2 set old"), read(DUMP + "0a".repeat(20)));
    }

    @Test
    void fileThatIsCutOffOrDamagedIsRefused() throws IOException {
        String command = commands("SET key value");
        for (int length = 1; length < command.length(); length++) {
            assertRefused(write("data", DUMP + command.substring(0, length)), "cut off within a command");
        }
        assertRefused(write("data", commands("MULTI", "INCR a")), "cut off within a transaction");
        assertRefused(write("data", ""), "cut off");
        assertRefused(write("data", commands("SELECT 16")), "database 16");
        for (String damage : List.of(DUMP, "\0", "*0\r\n", "*-1\r\n", commands("SELECT"), commands("SELECT x"))) {
            assertRefused(write("data", DUMP + damage), "no command");
        }
    }

    @Test
    void manifestSelectsAndOrdersTheFiles() throws IOException {
        write("a b.2.base.rdb", DUMP);
        write("a.9.incr.aof", commands("SELECT 1", "INCR nine"));
        write("a.10.incr.aof", commands("INCR ten"));
        write("a.11.incr.aof", "");
        Path manifest = write("a.manifest", """
                # a comment
                file a.8.incr.aof seq 8 type h
                file a.9.incr.aof seq 9 type i startoffset 5
                file "\\x61 b.2.base.rdb" seq 2 type b
                type i seq 10 file a.10.incr.aof
                file a.11.incr.aof seq 11 type i
                """);
        List<String> expected = List.of("2 set old", "1 incr nine", "0 incr ten");
        assertEquals(expected, read(RedisDataFiles.at(folder, without)));
        assertEquals(expected, read(RedisDataFiles.at(manifest, without)));
    }

    @Test
    void incompleteSetOfAppendOnlyFilesIsRefused() throws IOException {
        assertRefused(folder, "no *.manifest");
        assertRefused(write("a.1.base.rdb", DUMP), "only one of");
        assertRefused(write("a.1.incr.aof", commands("INCR a")), "only one of");
        assertRefused(write("a.manifest", "file a.2.incr.aof seq 2 type i\n"), "a.2.incr.aof is not a file");
        assertRefused(write("a", DUMP), "only one of");
        assertRefused(write("a.manifest", "file ../a seq 1 type b\n"), "damaged");
        assertRefused(write("a.manifest", "file a seq 1 type b\nfile a.1.in"), "damaged");
        assertRefused(write("a.manifest", ""), "lists no file");
        without = Set.of(Omission.MANIFEST);
        assertEquals(List.of("2 set old"), read(RedisDataFiles.at(folder.resolve("a.1.base.rdb"), without)));
        write("b.manifest", "");
        assertRefused(folder, "more than one");
    }

    @Test
    void appendOnlyFileThatGrowsIsRefused() throws IOException {
        RedisDataFiles files = RedisDataFiles.at(write("data", DUMP), without);
        write("data", DUMP + commands("INCR a"));
        String message =
                assertThrows(MigrationException.class, () -> read(files)).getMessage();
        assertTrue(message.contains("still writing"), message);
    }

    @Test
    void moduleDataOutsideOfKeysIsRefusedUnlessItIsLeftKnowingly() throws IOException {
        String type = "\201\105\342\122\070\337\221\054\003";
        String data = "\367" + type + "\2\1" + "\1\7" + "\3four" + "\4eight..." + "\5\2ab" + "\0";
        assertRefused(write("data", "REDIS0009" + data + END), "--without modules");
        without = Set.of(Omission.MODULES);
        assertEquals(List.of("0 set k"), read("REDIS0009" + data + "\0\1k\1v" + data + END));
        assertEquals(List.of("left out data of the module type ReJSON-RL that belongs to no key"), warnings);
        assertRefused(write("data", "REDIS0009\7\1k" + type + "\0" + END), "module type ReJSON-RL (key 'k'");
    }

    @Test
    void streamWithAWrongStoredLengthIsReadWithAWarning() throws IOException {
        String id = "\0".repeat(7) + "\1";
        String node = "\35\0\0\0\12\0" + "\1\1\0\1\1\1\201f\2\0\1" + "\2\1\0\1\0\1\201v\2\4\1\377";
        for (char length : new char[] {0, 3}) {
            String stream = "\1\20" + id + id + "\35" + node + length + "\1\1" + "\1\1\0\0" + length + "\0";
            assertEquals(List.of("0 restore s"), read("REDIS0010\23\1s" + stream + END));
            assertEquals(
                    "the stream 's' of database 0 has the stored length " + (int) length
                            + "; its copy has the true length 1",
                    warnings.remove(0));
        }
    }
}

package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.example.clone.command.dump.RdbValueWriter;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.version.CommandVersionGate;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.raft.api.Command;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets real servers load the dumps of each format. */
@Tag("ci")
class RdbFormatIT {
    private final CloneMachine machine = new CloneMachine();
    private final SynchronousTestNode node = new SynchronousTestNode(machine);

    @TempDir
    Path folder;

    @BeforeEach
    void addStreamWithAnActiveTime() {
        node.version(CommandVersionGate.REDIS_8_VERSION);
        node.line("XADD s 1 f v");
        node.line("XGROUP CREATE s g 0");
        node.line("XGROUP CREATECONSUMER s g idle");
        node.line("XREADGROUP GROUP g c STREAMS s >");
    }

    private ReferenceRedisServer load(String program, RdbFormat format) throws Exception {
        Database database = machine.database();
        try (OutputStream out = Files.newOutputStream(folder.resolve("dump.rdb"))) {
            RdbFile.RdbFileWriter file = new RdbFile.RdbFileWriter(out, format);
            for (int rank = 0; rank < database.size(); rank++) {
                byte[] key = database.nth(rank);
                RdbValueWriter.write(
                        Objects.requireNonNull(database.open(0).get(key)),
                        database.elements().entries(),
                        format,
                        type -> file.key(0, key, RdbFile.NO_DEADLINE, type));
            }
            file.finish();
        }
        return new ReferenceRedisServer(program, folder);
    }

    private void assertSameReply(ReferenceRedisServer server, String name, Object... arguments) throws Exception {
        Command read = Command.of(name, arguments);
        assertEquals(node.ask(read).resp2Tokens(), server.ask(read).resp2Tokens());
    }

    @Test
    void redis70LoadsAStreamWithoutItsActiveTimes() throws Exception {
        try (ReferenceRedisServer redis = load(RequiredPrograms.requireRedis70(), RdbFormat.REDIS_7_0)) {
            assertSameReply(redis, "XPENDING", "s", "g");
        }
    }

    @Test
    @Tag("long")
    void valkeyLoadsTheTtlsOfHashFieldsInItsOwnFormat() throws Exception {
        String program = NewerServersIT.programs().stream()
                .filter(each -> each.contains("valkey"))
                .findFirst()
                .orElse("valkey-server");
        RequiredPrograms.require(program);
        node.line("HSET h kept 1 expiring 2");
        node.line("HPEXPIREAT h 4000000000000 FIELDS 1 expiring");
        try (ReferenceRedisServer valkey = load(program, RdbFormat.VALKEY_9)) {
            assertSameReply(valkey, "HPEXPIRETIME", "h", "FIELDS", 2, "kept", "expiring");
            assertSameReply(valkey, "HMGET", "h", "kept", "expiring");
            assertSameReply(valkey, "XPENDING", "s", "g");
        }
    }
}

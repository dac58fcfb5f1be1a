package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that every command of the state machine, the transport and the engine is declared with complete {@code COMMAND}
 * metadata.
 */
class CommandMetadataTest {
    @TempDir
    Path folder;

    @Test
    void everyCommandHasHelpAGroupAndAnArity() throws Exception {
        Options options = Options.builder()
                .directory(folder)
                .address("127.0.0.1:0")
                .backend("memory")
                .build();
        try (Node node = Node.open(options, CloneMachine::new);
                Client client = node.client()) {
            List<Result> names = ask(client, "LIST");
            assertTrue(names.size() > 70, names.size() + " commands");
            for (Result name : names) {
                isDescribed(client, name.asString());
            }
        }
    }

    private static void isDescribed(Client client, String name) throws Exception {
        long arity = elements(ask(client, "INFO", name).get(0)).get(1).asLong();
        assertNotEquals(0, arity, name + " has no arity");
        List<Result> docs = elements(ask(client, "DOCS", name).get(1));
        assertFalse(after("summary", docs).asString().isBlank(), name + " has no help");
        assertNotEquals("application", after("group", docs).asString(), name + " has no group");
        boolean needsNothing = Math.abs(arity) == name.split("\\|").length;
        assertTrue(needsNothing || docs.size() > 6, name + " has neither arguments nor subcommands");
    }

    private static List<Result> ask(Client client, Object... arguments) throws Exception {
        return elements(client.send("COMMAND", arguments).toCompletableFuture().get(10, TimeUnit.SECONDS));
    }

    private static List<Result> elements(Result result) {
        return ((Result.Array) result.orThrow()).elements();
    }

    private static Result after(String name, List<Result> pairs) {
        return pairs.get(pairs.indexOf(new Result.Bulk(name.getBytes(UTF_8))) + 1);
    }
}

package dev.huck.coordination;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.solo.SoloNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** A single coordinator node with a client that sends command lines and returns the replies as text. */
public final class CoordinatorShell implements AutoCloseable {
    private final SoloNode node;
    private final Client client;

    public CoordinatorShell(Path folder) throws IOException {
        node = new SoloNode(folder, Coordinator::new);
        client = node.client();
    }

    public Result send(String name, Object... arguments) {
        return client.send(name, arguments).toCompletableFuture().join();
    }

    /** Sends a command whose words are separated by single spaces, and returns the reply as text. */
    public String ask(String line) {
        String[] words = line.split(" ", 2);
        return text(send(words[0], words.length == 1 ? new Object[0] : words[1].split(" ")));
    }

    public static String text(Result result) {
        if (result instanceof Result.Array array) {
            return array.elements().stream().map(CoordinatorShell::text).collect(Collectors.joining(" ", "[", "]"));
        }
        if (result instanceof Result.Bool truth) {
            return Boolean.toString(truth.value());
        }
        if (result instanceof Result.Nil) {
            return "(nil)";
        }
        return result instanceof Result.Error error
                ? error.message()
                : result instanceof Result.Int number ? Long.toString(number.value()) : result.asString();
    }

    @Override
    public void close() {
        client.close();
        node.close();
    }
}

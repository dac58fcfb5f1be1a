package dev.huck.example.timeseries;

import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves one client of the line protocol: writes the points of each input line, and answers it with one line. */
final class LineProtocolHandler implements ByteHandler {
    private static final int MAX_LINE_LENGTH = 10_000;
    private static final Result HELP = new Result.Error("ERR send lines such as: put temperature 21.5");

    private final ByteConnection connection;
    /** The incomplete last line of the input so far. */
    private String rest = "";
    /** Completes when all lines received so far have been answered. */
    private CompletionStage<Void> answered = CompletableFuture.completedFuture(null);

    LineProtocolHandler(ByteConnection connection) {
        this.connection = connection;
    }

    @Override
    public void received(ByteBuffer bytes) {
        connection.setReading(false);
        String[] lines = (rest + StandardCharsets.US_ASCII.decode(bytes)).split("\n", -1);
        rest = lines[lines.length - 1];
        for (String line : Arrays.asList(lines).subList(0, lines.length - 1)) {
            answered = answered.thenCompose(before -> write(line)).thenAccept(this::answer);
        }
        if (rest.length() > MAX_LINE_LENGTH) {
            answered = answered.thenRun(() -> answer(HELP)).thenRun(connection::close);
        } else {
            answered = answered.thenRun(this::resumeReading);
        }
    }

    private CompletionStage<Result> write(String line) {
        String[] words = line.strip().split("\\s+");
        return words.length > 2 && words[0].equals("put")
                ? connection.client().send("write", (Object[]) Arrays.copyOfRange(words, 1, words.length))
                : CompletableFuture.completedFuture(HELP);
    }

    private void answer(Result result) {
        String text = result instanceof Result.Error error ? error.message() : "OK";
        connection.write(StandardCharsets.UTF_8.encode(text + "\n"));
    }

    /** Resumes reading only if the client is reading its answers, which gives backpressure. */
    private void resumeReading() {
        if (connection.isWritable()) {
            connection.setReading(true);
        }
    }

    @Override
    public void writable() {
        connection.setReading(true);
    }
}

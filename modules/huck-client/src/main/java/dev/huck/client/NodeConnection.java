package dev.huck.client;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Answer.Outcome;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.raft.api.Result;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;

/** A connection to one node. It sends each command once, and is of no more use once it has ended. */
final class NodeConnection implements Client {
    private final StatefulRedisConnection<byte[], byte[]> wire;
    private final String address;
    /** How the node reads for this connection; under the lock of this, as is all sending. */
    private ReadOptions reading = ReadOptions.DEFAULT;

    private record Word(byte[] getBytes) implements ProtocolKeyword {}

    NodeConnection(StatefulRedisConnection<byte[], byte[]> wire, String address) {
        this.wire = wire;
        this.address = address;
    }

    /** The node's host:port. */
    String address() {
        return address;
    }

    boolean isOpen() {
        return wire.isOpen();
    }

    StatefulRedisConnection<byte[], byte[]> wire() {
        return wire;
    }

    @Override
    public CompletionStage<Result> send(Command command) {
        return ask(command).thenApply(Answer::result);
    }

    @Override
    public CompletionStage<Result> send(ReadOptions options, Command command) {
        return ask(options, command).thenApply(Answer::result);
    }

    @Override
    public CompletionStage<Answer> ask(Command command) {
        return ask(ReadOptions.DEFAULT, command);
    }

    synchronized CompletionStage<Answer> ask(ReadOptions options, Command command) {
        if (options.equals(reading)) {
            return dispatch(command);
        }
        reading = options;
        CompletionStage<Answer> set = dispatch(read(options));
        // A read at a lower level than was asked for would be worse than none.
        return set.thenCombine(
                dispatch(command), (first, second) -> first.result().isError() ? first : second);
    }

    /** Sends commands that the node executes together; the answer has all their results. */
    synchronized CompletionStage<Answer> transaction(List<Command> commands) {
        List<CompletionStage<Answer>> queued = new ArrayList<>();
        queued.add(dispatch(Command.of("MULTI")));
        commands.forEach(command -> queued.add(dispatch(command)));
        CompletionStage<Answer> done = dispatch(Command.of("EXEC"));
        for (int i = queued.size() - 1; i >= 0; i--) {
            // If nothing was executed, the first error says why.
            done = done.thenCombine(
                    queued.get(i),
                    (end, each) -> isNothingDone(end) && each.result().isError() && each.outcome() != Outcome.UNKNOWN
                            ? each
                            : end);
        }
        return done;
    }

    private static boolean isNothingDone(Answer exec) {
        return exec.result().isError() && exec.outcome() != Outcome.UNKNOWN;
    }

    private static Command read(ReadOptions options) {
        Consistency level = options.consistency();
        if (options.equals(ReadOptions.DEFAULT)) {
            return Command.of("RAFT", "READ", "DEFAULT");
        }
        List<Object> words = new ArrayList<>(List.of("READ"));
        // The node's default can't be had together with an index, so it is the highest level.
        words.add((level == null ? Consistency.HIGH : level).name().toUpperCase(Locale.ROOT));
        if (options.maxStale() != null) {
            words.addAll(List.of("MAXSTALE", options.maxStale().toMillis()));
        }
        if (options.minIndex() > 0) {
            words.addAll(List.of("MININDEX", options.minIndex()));
        }
        return Command.of("RAFT", words.toArray());
    }

    private CompletionStage<Answer> dispatch(Command command) {
        CommandArgs<byte[], byte[]> words = new CommandArgs<>(ByteArrayCodec.INSTANCE);
        for (int i = 0; i < command.count(); i++) {
            words.add(command.bytes(i));
        }
        Word name = new Word(command.typedName().getBytes(StandardCharsets.UTF_8));
        return wire.async().dispatch(name, new ResultOutput(), words).handle((result, problem) -> {
            if (problem == null) {
                return Replies.answer(result);
            }
            close(); // So that it counts as ended from now on.
            return Replies.unknown("the connection to " + address + " ended before the reply");
        });
    }

    /** Only what the node says now; {@link HuckClient} has more than one connection to count. */
    @Override
    public long lastIndex() {
        return send("RAFT", "INDEX").toCompletableFuture().join().asLong();
    }

    @Override
    public void close() {
        var unused = wire.closeAsync(); // Nothing to do when it has.
    }
}

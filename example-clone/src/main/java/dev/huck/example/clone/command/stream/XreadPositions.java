package dev.huck.example.clone.command.stream;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Replaces the {@code $} of a blocking {@code XREAD} by the ID of the stream's last entry, so that the command can be sent again. */
public final class XreadPositions {
    private XreadPositions() {}

    /** Returns a read of the last entries of the streams with {@code $}; null if there are none, or the command does not block. */
    public static @Nullable Command query(Command command) {
        if (!command.name().equals("xread")) {
            return null;
        }
        StreamReadOptions options = new StreamReadOptions(command);
        List<Object> words = new ArrayList<>(List.of("STREAMS"));
        streamsWithoutId(options).mapToObj(options::key).forEach(words::add);
        words.addAll(Collections.nCopies(words.size() - 1, "+"));
        return options.timeout() == null || words.size() == 1 ? null : Command.of("xread", words.toArray());
    }

    private static IntStream streamsWithoutId(StreamReadOptions options) {
        return IntStream.range(0, options.size()).filter(i -> options.command().is(options.idArgument(i), "$"));
    }

    /** @param lastEntries the reply to {@link #query}, which omits the streams without entries */
    public static Command fix(Command command, Result lastEntries) {
        Map<ByteBuffer, byte[]> lastIds = new HashMap<>();
        for (Result stream : elements(lastEntries)) {
            Result entry = elements(elements(stream).get(1)).get(0);
            lastIds.put(
                    ByteBuffer.wrap(bytes(elements(stream).get(0))),
                    bytes(elements(entry).get(0)));
        }
        StreamReadOptions options = new StreamReadOptions(command);
        Object[] words =
                IntStream.range(0, command.count()).mapToObj(command::bytes).toArray();
        streamsWithoutId(options)
                .forEach(i -> words[options.idArgument(i)] =
                        lastIds.getOrDefault(ByteBuffer.wrap(options.key(i)), new byte[] {'0'}));
        return Command.of(command.typedName(), words);
    }

    private static List<Result> elements(Result result) {
        return result instanceof Result.Array array ? array.elements() : List.of();
    }

    private static byte[] bytes(Result bulk) {
        return ((Result.Bulk) bulk).bytes();
    }
}

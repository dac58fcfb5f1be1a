package dev.huck.client;

import dev.huck.raft.api.Result;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.CommandOutput;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts any RESP reply into a {@link Result}. Errors become results too, also within an array. Lettuce does not
 * distinguish statuses from bulk strings, so both become bulk strings.
 */
final class LettuceResultOutput extends CommandOutput<byte[], byte[], Result> {
    /** The arrays whose elements are still being read, the innermost first. */
    private final Deque<PartialArray> open = new ArrayDeque<>();

    private record PartialArray(int size, List<Result> list) {}

    LettuceResultOutput() {
        super(ByteArrayCodec.INSTANCE, new Result.Nil());
    }

    private void add(Result result) {
        Result ended = result;
        for (PartialArray outer = open.peek(); outer != null; outer = open.peek()) {
            outer.list.add(ended);
            if (outer.list.size() < outer.size) {
                return;
            }
            ended = new Result.Array(outer.list);
            open.pop();
        }
        output = ended;
    }

    @Override
    public void multi(int count) {
        if (count > 0) {
            open.push(new PartialArray(count, new ArrayList<>()));
        } else {
            add(count == 0 ? new Result.Array(List.of()) : new Result.Nil());
        }
    }

    @Override
    public void multiMap(int pairs) {
        multi(2 * pairs);
    }

    @Override
    public void set(@Nullable ByteBuffer bytes) {
        add(bytes == null ? new Result.Nil() : new Result.Bulk(copy(bytes)));
    }

    @Override
    public void setBigNumber(ByteBuffer bytes) {
        add(new Result.Simple(text(bytes)));
    }

    @Override
    public void set(long value) {
        add(new Result.Int(value));
    }

    @Override
    public void set(double value) {
        add(new Result.Decimal(value));
    }

    @Override
    public void set(boolean value) {
        add(new Result.Bool(value));
    }

    @Override
    public void setError(ByteBuffer message) {
        add(new Result.Error(text(message)));
    }

    @Override
    public void setError(String message) {
        add(new Result.Error(message));
    }

    private static String text(ByteBuffer bytes) {
        return new String(copy(bytes), StandardCharsets.UTF_8);
    }

    private static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }
}

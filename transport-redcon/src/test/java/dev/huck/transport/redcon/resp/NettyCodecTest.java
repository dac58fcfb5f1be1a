package dev.huck.transport.redcon.resp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Command;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.redis.ArrayRedisMessage;
import io.netty.handler.codec.redis.ErrorRedisMessage;
import io.netty.handler.codec.redis.FullBulkStringRedisMessage;
import io.netty.handler.codec.redis.InlineCommandRedisMessage;
import io.netty.handler.codec.redis.IntegerRedisMessage;
import io.netty.handler.codec.redis.RedisArrayAggregator;
import io.netty.handler.codec.redis.RedisBulkStringAggregator;
import io.netty.handler.codec.redis.RedisDecoder;
import io.netty.handler.codec.redis.RedisEncoder;
import io.netty.handler.codec.redis.RedisMessage;
import io.netty.handler.codec.redis.SimpleStringRedisMessage;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cross-checks against netty-codec-redis: requests that it encodes are decoded here, and replies encoded here are
 * decoded by it. It has no RESP3 types (as of Netty 4.2), so RESP3 replies use only the types that RESP2 also has.
 */
class NettyCodecTest {
    private static final int SEEDS = 100;

    /**
     * The number of reply types that {@link #reply} generates; the first {@code SAME_TYPES} are encoded identically in
     * RESP3.
     */
    private static final int TYPES = 13;

    private static final int SAME_TYPES = 6;

    private final EmbeddedChannel netty = new EmbeddedChannel(
            new RedisEncoder(),
            new RedisDecoder(),
            new RedisBulkStringAggregator(),
            new RedisArrayAggregator(1 << 20, 16));

    @Test
    void requestsAreDecodedWhereverTheyAreSplit() throws RespProtocolException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<List<String>> commands = new ArrayList<>();
            ByteBuf stream = Unpooled.buffer();
            for (int i = random.nextInt(5); i >= 0; i--) {
                stream.writeBytes(request(random, commands));
            }
            RespRequestDecoder decoder = new RespRequestDecoder(1 << 20, 64 << 20, 256 << 20);
            for (int cut = 0; cut <= stream.writerIndex(); cut++) {
                assertEquals(commands, decode(decoder, halves(stream, cut)), "seed " + seed + ", split at " + cut);
            }
        }
    }

    @Test
    void repliesAreDecodedWhereverTheyAreSplit() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            ReplyBuffer buffer = new ReplyBuffer(64 << 20, () -> Long.MAX_VALUE);
            boolean resp3 = seed % 2 == 0;
            buffer.resp3(resp3);
            List<String> replies = new ArrayList<>();
            for (int i = random.nextInt(5); i >= 0; i--) {
                replies.add(reply(random, buffer, resp3 ? SAME_TYPES : TYPES, 3));
            }
            ByteBuf stream = drain(buffer);
            for (int cut = 0; cut <= stream.writerIndex(); cut++) {
                assertEquals(replies, decode(halves(stream, cut)), "seed " + seed + ", split at " + cut);
            }
        }
    }

    @Test
    @Tag("ci")
    void largeValuesAreDecodedFromSingleBytes() throws RespProtocolException {
        for (int length : new int[] {64 << 10, ReplyBuffer.LARGE_REPLY_BYTES + 1}) {
            String value = "x".repeat(length);

            ByteBuf request = encode(new ArrayRedisMessage(List.of(bulk("echo"), bulk(value))));
            RespRequestDecoder decoder = new RespRequestDecoder(1 << 20, 64 << 20, 256 << 20);
            assertEquals(List.of(List.of("echo", value)), decode(decoder, singleBytes(request)));

            ReplyBuffer buffer = new ReplyBuffer(64 << 20, () -> Long.MAX_VALUE);
            buffer.text(value);
            assertEquals(List.of("$" + value), decode(singleBytes(drain(buffer))));
        }
    }

    /** Encodes a random request with Netty, and adds its command, if it has one, to the list. */
    private ByteBuf request(Random random, List<List<String>> commands) {
        int kind = random.nextInt(10);
        if (kind == 0) {
            return encode(ArrayRedisMessage.NULL_INSTANCE);
        }
        if (kind == 1) {
            return encode(ArrayRedisMessage.EMPTY_INSTANCE);
        }
        if (kind == 2) {
            commands.add(List.of("set", "a", "b"));
            return encode(new InlineCommandRedisMessage("set a  b"));
        }
        List<String> elements = Stream.generate(() -> word(random) + (random.nextBoolean() ? "\r\n" : ""))
                .limit(1 + random.nextInt(5))
                .toList();
        commands.add(elements);
        return encode(new ArrayRedisMessage(
                elements.stream().map(NettyCodecTest::bulk).toList()));
    }

    /**
     * Writes a random reply of one of the first {@code types} types, and returns the expected result of {@link #text}.
     */
    private static String reply(Random random, ReplyBuffer out, int types, int depth) {
        String word = word(random);
        return switch (random.nextInt(types)) {
            case 0 -> {
                out.ok();
                yield "+OK";
            }
            case 1 -> {
                out.simple(word);
                yield "+" + word;
            }
            case 2 -> {
                out.error(word);
                yield "-" + word;
            }
            case 3 -> {
                long number = random.nextLong() >> random.nextInt(64);
                out.integer(number);
                yield ":" + number;
            }
            case 4 -> {
                out.text(word + "\r\n");
                yield "$" + word + "\r\n";
            }
            case 5 -> {
                int size = depth == 0 ? 0 : random.nextInt(4);
                out.array(size);
                yield elements(random, out, types, depth, size);
            }
            case 6 -> {
                out.nil();
                yield "no string";
            }
            case 7 -> {
                out.nilArray();
                yield "no array";
            }
            case 8 -> {
                int pairs = depth == 0 ? 0 : random.nextInt(3);
                out.map(pairs);
                yield elements(random, out, types, depth, 2 * pairs);
            }
            case 9 -> {
                out.set(depth);
                yield elements(random, out, types, depth, depth);
            }
            case 10 -> {
                out.decimal(-2.5);
                yield "$-2.5";
            }
            case 11 -> {
                out.bool(true);
                yield ":1";
            }
            default -> {
                out.verbatim(word);
                yield "$" + word;
            }
        };
    }

    private static String elements(Random random, ReplyBuffer out, int types, int depth, int size) {
        return Stream.generate(() -> reply(random, out, types, depth - 1))
                .limit(size)
                .toList()
                .toString();
    }

    private static String text(RedisMessage message) {
        if (message instanceof SimpleStringRedisMessage simple) {
            return "+" + simple.content();
        }
        if (message instanceof ErrorRedisMessage error) {
            return "-" + error.content();
        }
        if (message instanceof IntegerRedisMessage integer) {
            return ":" + integer.value();
        }
        if (message instanceof FullBulkStringRedisMessage bulk) {
            return bulk.isNull() ? "no string" : "$" + bulk.content().toString(UTF_8);
        }
        ArrayRedisMessage array = (ArrayRedisMessage) message;
        return array.isNull()
                ? "no array"
                : array.children().stream().map(NettyCodecTest::text).toList().toString();
    }

    /** Returns a random word of up to eleven characters, one to three bytes each. */
    private static String word(Random random) {
        return random.ints(random.nextInt(12), 0, 5)
                .mapToObj(i -> List.of("a", " ", "*", "\u00e4", "\u20ac").get(i))
                .collect(Collectors.joining());
    }

    private static RedisMessage bulk(String text) {
        return new FullBulkStringRedisMessage(Unpooled.copiedBuffer(text, UTF_8));
    }

    private ByteBuf encode(RedisMessage message) {
        netty.writeOutbound(message);
        ByteBuf bytes = Unpooled.buffer();
        for (ByteBuf part = netty.readOutbound(); part != null; part = netty.readOutbound()) {
            bytes.writeBytes(part);
            part.release();
        }
        return bytes;
    }

    private List<String> decode(List<ByteBuf> pieces) {
        List<String> replies = new ArrayList<>();
        for (ByteBuf piece : pieces) {
            netty.writeInbound(piece.retain());
            for (RedisMessage reply = netty.readInbound(); reply != null; reply = netty.readInbound()) {
                replies.add(text(reply));
                ReferenceCountUtil.release(reply);
            }
        }
        return replies;
    }

    private static List<List<String>> decode(RespRequestDecoder decoder, List<ByteBuf> pieces)
            throws RespProtocolException {
        List<List<String>> commands = new ArrayList<>();
        for (ByteBuf piece : pieces) {
            decoder.append(piece);
            for (Command command = decoder.next(); command != null; command = decoder.next()) {
                List<String> elements = new ArrayList<>(List.of(command.typedName()));
                IntStream.range(0, command.count()).mapToObj(command::string).forEach(elements::add);
                commands.add(elements);
            }
            decoder.trim();
        }
        return commands;
    }

    private static List<ByteBuf> halves(ByteBuf stream, int cut) {
        return List.of(stream.slice(0, cut), stream.slice(cut, stream.writerIndex() - cut));
    }

    private static List<ByteBuf> singleBytes(ByteBuf stream) {
        return IntStream.range(0, stream.writerIndex())
                .mapToObj(i -> stream.slice(i, 1))
                .toList();
    }

    private static ByteBuf drain(ReplyBuffer buffer) {
        ByteBuf out = Unpooled.buffer();
        buffer.drainTo(out);
        return out;
    }
}

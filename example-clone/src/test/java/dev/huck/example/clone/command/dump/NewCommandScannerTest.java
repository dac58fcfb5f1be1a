package dev.huck.example.clone.command.dump;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Feeds the scanner random streams in random pieces. */
class NewCommandScannerTest {
    private record NewCommand(Command command, RedisFeature feature) {}

    private static final List<Command> OF_REDIS_7_0 = List.of(
            command("set xnack hpexpireat"),
            command("xadd delref maxlen 5 1-1 acked delref"),
            command("xadd key 18446744073709551615-18446744073709551615 acked 1"),
            command("xtrim acked minid 5-0"),
            Command.of("set", "", ""),
            Command.of("set", "key", "*1\r\n$5\r\nxnack\r\n".repeat(30)),
            restore(19, 10, 0),
            restore(0, 10, 500));

    private static final List<NewCommand> NEW = List.of(
            new NewCommand(command("hpexpireat key 1 fields 1 f"), RedisFeature.FIELD_EXPIRY),
            new NewCommand(command("xackdel key group ids 1 1-1"), RedisFeature.REDIS_8_EFFECTS),
            new NewCommand(command("xadd key maxlen 5 DELREF 1-1 f v"), RedisFeature.REDIS_8_EFFECTS),
            new NewCommand(command("xtrim key minid 5-0 ACKED"), RedisFeature.REDIS_8_EFFECTS),
            new NewCommand(command("xcfgset key idmp-maxsize 5"), RedisFeature.IDEMPOTENCY),
            new NewCommand(command("xnack key group fail ids 1 1-1"), RedisFeature.RELEASED_ENTRIES),
            new NewCommand(restore(21, 10, 500), RedisFeature.REDIS_8_EFFECTS),
            new NewCommand(restore(24, 12, 0), RedisFeature.REDIS_8_EFFECTS),
            new NewCommand(restore(27, 14, 500), RedisFeature.RELEASED_ENTRIES));

    private static Command command(String line) {
        String[] words = line.split(" ", -1);
        return Command.of(words[0], Stream.of(words).skip(1).toArray());
    }

    private static Command restore(int type, int version, int length) {
        byte[] payload = new byte[length + 11];
        payload[0] = (byte) type;
        payload[length + 1] = (byte) version;
        return Command.of("restore", "key", 0, payload);
    }

    @Test
    void scannerStopsWithinTheFirstNewCommandHoweverTheStreamIsSplit() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            ByteArrayOutputStream stream = new ByteArrayOutputStream();
            for (int i = random.nextInt(10); i > 0; i--) {
                encode(OF_REDIS_7_0.get(random.nextInt(OF_REDIS_7_0.size())), stream);
            }
            int start = stream.size();
            NewCommand first = NEW.get(random.nextInt(NEW.size()));
            encode(first.command(), stream);
            int end = stream.size();
            encode(NEW.get(0).command(), stream);

            NewCommandScanner scanner = new NewCommandScanner(feature -> false);
            ByteBuffer bytes = ByteBuffer.wrap(stream.toByteArray()).limit(0);
            RedisFeature found = null;
            while (found == null && bytes.limit() < bytes.capacity()) {
                found = scanner.scan(bytes.limit(Math.min(bytes.capacity(), bytes.limit() + random.nextInt(60))));
            }
            assertEquals(first.feature(), found, "seed " + seed);
            assertTrue(bytes.position() > start && bytes.position() < end, "seed " + seed);
        }
    }

    private static void encode(Command command, ByteArrayOutputStream stream) {
        EffectEncoder encoder = new EffectEncoder(
                bytes -> {
                    while (bytes.hasRemaining()) {
                        stream.write(bytes.get());
                    }
                },
                gap -> {},
                () -> () -> {});
        encoder.begin(false);
        encoder.add(0, command);
        encoder.end();
    }
}

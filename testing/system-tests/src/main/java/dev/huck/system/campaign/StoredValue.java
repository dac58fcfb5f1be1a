package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.RespTestClient.ErrorReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32;

/**
 * What a server has at one key.
 *
 * @param checksum the checksum of the value
 * @param expiresAt the reply of {@code PEXPIRETIME}
 */
record StoredValue(long checksum, long expiresAt) {
    private static final int BATCH = 50;
    private static final int TIMEOUT_MILLIS = 30_000;

    static long checksum(Object value) {
        CRC32 crc = new CRC32();
        crc.update(value.toString().getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }

    static Map<String, StoredValue> readAll(NodeProcess node) throws IOException {
        return readAll(node.host(), node.port(), node.port());
    }

    /** Reads, at {@code port}, all keys that {@code keysPort} lists. No client may write meanwhile. */
    static Map<String, StoredValue> readAll(String host, int port, int keysPort) throws IOException {
        Map<String, StoredValue> values = new TreeMap<>();
        try (RespTestClient wire = new RespTestClient(host, port, TIMEOUT_MILLIS);
                RespTestClient keysWire = new RespTestClient(host, keysPort, TIMEOUT_MILLIS)) {
            List<?> keys = (List<?>)
                    ask(keysWire, List.<Object[]>of(new Object[] {"KEYS", "*"})).get(0);
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<?> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                List<Object> types = ask(
                        wire,
                        batch.stream().map(key -> new Object[] {"TYPE", key}).toList());
                List<Object[]> reads = new ArrayList<>();
                for (int i = 0; i < batch.size(); i++) {
                    reads.add(readCommand(batch.get(i), (String) types.get(i)));
                    reads.add(new Object[] {"PEXPIRETIME", batch.get(i)});
                }
                List<Object> replies = ask(wire, reads);
                for (int i = 0; i < batch.size(); i++) {
                    Object value = replies.get(2 * i);
                    if (value != null) {
                        long checksum = checksum(types.get(i).equals("hash") ? sortedFields((List<?>) value) : value);
                        values.put((String) batch.get(i), new StoredValue(checksum, (Long) replies.get(2 * i + 1)));
                    }
                }
            }
        }
        return values;
    }

    private static Object[] readCommand(Object key, String type) {
        return switch (type) {
            case "hash" -> new Object[] {"HGETALL", key};
            case "list" -> new Object[] {"LRANGE", key, 0, -1};
            case "zset" -> new Object[] {"ZRANGE", key, 0, -1, "WITHSCORES"};
            case "stream" -> new Object[] {"XRANGE", key, "-", "+"};
            default -> new Object[] {"GET", key};
        };
    }

    private static Map<String, Object> sortedFields(List<?> pairs) {
        Map<String, Object> fields = new TreeMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            fields.put((String) pairs.get(i), pairs.get(i + 1));
        }
        return fields;
    }

    private static List<Object> ask(RespTestClient wire, List<Object[]> commands) throws IOException {
        List<Object> replies = wire.pipeline(commands);
        for (Object reply : replies) {
            if (reply instanceof ErrorReply error) {
                throw new IOException("a read was refused: " + error.message());
            }
        }
        return replies;
    }

    /** Describes how a copy differs from its source; returns null if the two are equal. */
    static String difference(Map<String, StoredValue> source, Map<String, StoredValue> copy) {
        Set<String> keys = new TreeSet<>(source.keySet());
        keys.addAll(copy.keySet());
        List<String> different = keys.stream()
                .filter(key -> source.get(key) == null || !source.get(key).equals(copy.get(key)))
                .toList();
        if (different.isEmpty()) {
            return null;
        }
        String first = different.get(0);
        return different.size() + " of " + keys.size() + " keys differ; " + first + " is " + source.get(first)
                + " in the source, and " + copy.get(first) + " in the copy";
    }
}

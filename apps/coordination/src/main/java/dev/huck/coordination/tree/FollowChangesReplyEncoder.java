package dev.huck.coordination.tree;

import dev.huck.raft.api.Result;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes replies and change events in RESP, for a connection that {@code FOLLOW} has taken over.
 *
 * @param protocol the RESP version that the client reads
 */
record FollowChangesReplyEncoder(int protocol) {

    /** Replaces a field of a map reply, which a local client receives as a flat list of names and values. */
    static Result withField(Result map, String name, Result value) {
        List<Result> pairs = new ArrayList<>(((Result.Array) map).elements());
        for (int i = 0; i < pairs.size(); i += 2) {
            if (pairs.get(i).asString().equals(name)) {
                pairs.set(i + 1, value);
            }
        }
        return new Result.Array(pairs);
    }

    /** Encodes a push message of the given kind, which RESP3 clients can distinguish from a reply. */
    ByteBuffer pushed(String kind, Result content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        line(out, protocol >= 3 ? '>' : '*', "2");
        bulk(out, kind.getBytes(StandardCharsets.US_ASCII));
        write(out, content, false); // Lettuce can't decode a boolean in a push message.
        return ByteBuffer.wrap(out.toByteArray());
    }

    ByteBuffer reply(Result result) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        write(out, result, protocol >= 3);
        return ByteBuffer.wrap(out.toByteArray());
    }

    private void write(ByteArrayOutputStream out, Result result, boolean hasBooleans) {
        if (result instanceof Result.Array map) {
            int size = map.elements().size();
            line(out, protocol >= 3 ? '%' : '*', Integer.toString(protocol >= 3 ? size / 2 : size));
            map.elements().forEach(element -> write(out, element, hasBooleans));
        } else if (result instanceof Result.Int number) {
            line(out, ':', Long.toString(number.value()));
        } else if (result instanceof Result.Bool bool) {
            line(out, hasBooleans ? '#' : ':', hasBooleans ? bool.value() ? "t" : "f" : bool.value() ? "1" : "0");
        } else if (result instanceof Result.Nil) {
            line(out, protocol >= 3 ? '_' : '$', protocol >= 3 ? "" : "-1");
        } else if (result instanceof Result.Error error) {
            line(out, '-', error.message());
        } else {
            bulk(
                    out,
                    result instanceof Result.Bulk bulk
                            ? bulk.bytes()
                            : result.asString().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static void bulk(ByteArrayOutputStream out, byte[] bytes) {
        line(out, '$', Integer.toString(bytes.length));
        out.writeBytes(bytes);
        line(out);
    }

    private static void line(ByteArrayOutputStream out, char type, String text) {
        out.write(type);
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        line(out);
    }

    private static void line(ByteArrayOutputStream out) {
        out.write('\r');
        out.write('\n');
    }
}

package dev.huck.coordination.http;

import dev.huck.raft.api.internal.Texts;
import dev.huck.service.http.Request;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The parameters of an HTTP write, collected from its query, its body fields and its headers; names are
 * case-insensitive. Unknown names in the query or body are refused, because a misspelt condition would make the write
 * unconditional.
 */
final class HttpWriteParameters {
    private static final List<String> PUT_PARAMETERS = List.of("value", "ttl", "prevExist", "prevIndex", "prevValue");
    private static final List<String> DELETE_PARAMETERS = List.of("prevExist", "prevIndex", "prevValue");
    private static final int MAX_SHOWN_NAME_LENGTH = 40;

    private final List<String> known;
    private final Map<String, byte[]> values = new HashMap<>();

    /**
     * Collects the parameters of a request.
     *
     * @param fields the fields of the request's body
     * @throws IllegalArgumentException if a parameter is unknown or repeated, with a message for the client
     */
    HttpWriteParameters(Request request, Map<String, List<String>> fields) {
        known = request.method().equals("DELETE") ? DELETE_PARAMETERS : PUT_PARAMETERS;
        request.query().forEach(this::addAll);
        fields.forEach(this::addAll);
        for (String name : known) {
            // Header values arrive decoded as ISO-8859-1, one character for each byte.
            request.header(name)
                    .or(() -> request.header(name.replace("prev", "prev-")))
                    .ifPresent(value -> add(name, value.getBytes(StandardCharsets.ISO_8859_1)));
        }
    }

    private void addAll(String given, List<String> all) {
        String name = known.stream().filter(given::equalsIgnoreCase).findFirst().orElseThrow(() -> unknown(given));
        all.forEach(value -> add(name, value.getBytes(StandardCharsets.UTF_8)));
    }

    private IllegalArgumentException unknown(String name) {
        String shown = Texts.shortened(name, MAX_SHOWN_NAME_LENGTH);
        return new IllegalArgumentException("'" + shown + "' is not known here, and nothing was changed: use "
                + String.join(", ", known) + ". A body that is not a form needs its own Content-Type");
    }

    private void add(String name, byte[] value) {
        if (values.put(name, value) != null) {
            throw new IllegalArgumentException("give " + name + " only once; nothing was changed");
        }
    }

    /** Whether the request's content type is that of a URL-encoded form. */
    static boolean isForm(Request request) {
        String type = request.header("content-type").orElse("");
        return type.toLowerCase(Locale.ROOT).startsWith("application/x-www-form-urlencoded");
    }

    Optional<byte[]> bytes(String name) {
        return Optional.ofNullable(values.get(name));
    }

    Optional<String> text(String name) {
        return bytes(name).map(value -> new String(value, StandardCharsets.UTF_8));
    }
}

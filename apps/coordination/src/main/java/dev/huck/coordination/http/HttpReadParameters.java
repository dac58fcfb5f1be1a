package dev.huck.coordination.http;

import dev.huck.common.Texts;
import dev.huck.service.http.Request;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The query parameters of a GET request; names are case-insensitive. Unknown names are refused, because the client
 * would take the response for the answer to another question.
 */
final class HttpReadParameters {
    /** Libraries such as jQuery add this parameter to bypass caches. */
    private static final String CACHE_BUSTER = "_";

    private static final int MAX_SHOWN_NAME_LENGTH = 40;

    private final Map<String, String> values = new HashMap<>();

    private HttpReadParameters() {}

    /**
     * Collects the parameters of a request.
     *
     * @param known the parameters that the resource understands, in lower case
     * @throws IllegalArgumentException if a parameter is unknown or repeated, with a message for the client
     */
    static HttpReadParameters of(Request request, String... known) {
        if (request.body().length > 0) {
            throw new IllegalArgumentException("a GET has no body: put its parameters into the URL (curl -G)");
        }
        HttpReadParameters parameters = new HttpReadParameters();
        request.query().forEach((given, all) -> {
            String name = given.toLowerCase(Locale.ROOT);
            if (!name.equals(CACHE_BUSTER) && !List.of(known).contains(name)) {
                throw new IllegalArgumentException("'" + Texts.shortened(given, MAX_SHOWN_NAME_LENGTH)
                        + "' is not known here: use "
                        + (known.length == 0 ? "no parameters" : String.join(", ", known)));
            }
            if (all.size() > 1 || parameters.values.put(name, all.get(0)) != null) {
                throw new IllegalArgumentException("give " + name + " only once");
            }
        });
        return parameters;
    }

    Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /**
     * Returns a boolean parameter; false if it is absent.
     *
     * @throws IllegalArgumentException if the value is no boolean, with a message for the client
     */
    boolean isTrue(String name) {
        return isTrue(name, values.getOrDefault(name, "false"));
    }

    static boolean isTrue(String name, String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw new IllegalArgumentException("use " + name + "=true or " + name + "=false");
        };
    }
}

package dev.huck.coordination.http;

import dev.huck.service.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The precondition of an HTTP write, given either in Tansu's parameters or in the headers {@code If-Match} and
 * {@code If-None-Match}.
 *
 * @param arguments the condition as arguments of the {@code KEY} command; empty for an unconditional write
 * @param status the HTTP status of the response if the condition is not met
 */
record HttpWritePrecondition(List<Object> arguments, int status) {
    private static final Pattern ETAG = Pattern.compile("\"(\\d{1,18})\"");

    /**
     * Parses the precondition of a request.
     *
     * @throws IllegalArgumentException if the precondition is invalid, with a message for the client
     */
    static HttpWritePrecondition of(Request request, HttpWriteParameters given) {
        List<HttpWritePrecondition> all = new ArrayList<>();
        given.text("prevExist").ifPresent(value -> all.add(exists(value)));
        given.text("prevIndex").ifPresent(value -> all.add(index(value, "prevIndex is a number", 409)));
        given.bytes("prevValue")
                .ifPresent(value -> all.add(new HttpWritePrecondition(List.of("if", "value", value), 409)));
        request.header("if-match").ifPresent(value -> all.add(match(value)));
        request.header("if-none-match").ifPresent(value -> {
            if (!value.strip().equals("*")) {
                throw new IllegalArgumentException("If-None-Match can only be * here: the key must not exist");
            }
            all.add(new HttpWritePrecondition(List.of("if", "missing"), 412));
        });
        if (all.size() > 1) {
            throw new IllegalArgumentException(
                    "one condition at a time: prevExist, prevIndex, prevValue, If-Match or If-None-Match");
        }
        return all.isEmpty() ? new HttpWritePrecondition(List.of(), 409) : all.get(0);
    }

    private static HttpWritePrecondition exists(String value) {
        return switch (value) {
            case "true" -> new HttpWritePrecondition(List.of("if", "exists"), 409);
            case "false" -> new HttpWritePrecondition(List.of("if", "missing"), 409);
            default -> throw new IllegalArgumentException("prevExist is true or false");
        };
    }

    private static HttpWritePrecondition match(String value) {
        if (value.strip().equals("*")) {
            return new HttpWritePrecondition(List.of("if", "exists"), 412);
        }
        Matcher tag = ETAG.matcher(value.strip());
        return index(tag.matches() ? tag.group(1) : "", "If-Match is one ETag of this key, such as \"9\"", 412);
    }

    private static HttpWritePrecondition index(String text, String problem, int status) {
        if (!text.matches("\\d{1,18}")) {
            throw new IllegalArgumentException(problem);
        }
        return new HttpWritePrecondition(List.of("if", "index", text), status);
    }
}

package dev.huck.service.http.api;

import dev.huck.common.WaitingCommands;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.ReadOptions;
import dev.huck.service.http.Request;
import dev.huck.service.http.Response;
import dev.huck.service.http.api.ValueType.Member;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A checked request to call a method. */
sealed interface CallRequest {
    String KEY_HEADER = "Idempotency-Key";
    String CONSISTENCY_HEADER = "Huck-Consistency";

    /** Some editors begin a file with this character. */
    String BYTE_ORDER_MARK = "\uFEFF";

    /** A waiting call with a key needs a limit. It is so high that the method's own timeout decides, as it does without a key. */
    long MAX_WAIT_MILLIS = TimeUnit.DAYS.toMillis(365);

    record Valid(MethodModel method, Command command, ReadOptions options) implements CallRequest {}

    record Invalid(Response response) implements CallRequest {}

    static CallRequest parse(ServiceModel service, String name, Request request) {
        MethodModel method = service.method(name);
        if (method == null) {
            return invalid(
                    404,
                    service.name() + " has no method '" + InvalidArgumentException.shorten(name)
                            + "'; openapi.json lists its methods");
        }
        boolean isGet = request.method().equals("GET");
        if (isGet && method.isWrite()) {
            return new Invalid(ProblemDetails.of(405, method.name() + " is a write, so it needs POST")
                    .toResponse()
                    .with("allow", "POST, OPTIONS"));
        } else if (isGet ? request.body().length > 0 : !request.query().isEmpty()) {
            return invalid(400, "the parameters of GET belong in the query, and those of POST in the body");
        } else if (request.body().length > 0
                && !isJson(request.header("content-type").orElse(""))) {
            return invalid(415, "the body needs the header 'Content-Type: application/json', and must be UTF-8");
        }
        ReadOptions options = options(request.header(CONSISTENCY_HEADER).orElse(null));
        String key = request.header(KEY_HEADER).map(CallRequest::unquote).orElse(null);
        if (options == null) {
            return invalid(400, "the header " + CONSISTENCY_HEADER + " must be low, medium or high");
        } else if ("".equals(key)) {
            return invalid(400, "the header " + KEY_HEADER + " can't be empty");
        }
        try {
            List<Object> arguments = method.arguments(isGet ? fromQuery(method, request) : fromBody(request.body()));
            return new Valid(method, command(method, arguments, key), options);
        } catch (InvalidArgumentException e) {
            return new Invalid(e.toProblem().toResponse());
        }
    }

    private static Invalid invalid(int status, String detail) {
        return new Invalid(ProblemDetails.of(status, detail).toResponse());
    }

    private static boolean isJson(String contentType) {
        return contentType.equals(ServiceResource.JSON)
                || contentType.matches("(?i)application/json\\s*(;\\s*(charset=\"?utf-8\"?)?)?");
    }

    /** Returns null for an unknown level. */
    private static @Nullable ReadOptions options(@Nullable String level) {
        if (level == null) {
            return ReadOptions.DEFAULT;
        }
        return switch (level.toLowerCase(Locale.ROOT)) {
            case "low" -> ReadOptions.at(Consistency.LOW);
            case "medium" -> ReadOptions.at(Consistency.MEDIUM);
            case "high" -> ReadOptions.at(Consistency.HIGH);
            default -> null;
        };
    }

    /** Some clients send a key as a structured field, which has quotes. */
    private static String unquote(String key) {
        return key.length() > 1 && key.startsWith("\"") && key.endsWith("\"")
                ? key.substring(1, key.length() - 1)
                : key;
    }

    private static Map<String, Object> fromQuery(MethodModel method, Request request) throws InvalidArgumentException {
        Map<String, Object> given = new LinkedHashMap<>();
        for (Map.Entry<String, List<String>> each : request.query().entrySet()) {
            Member parameter = method.parameters().member(each.getKey());
            try {
                if (parameter == null) {
                    throw ArgumentConverter.unknownMember(method.parameters());
                } else if (each.getValue().size() > 1) {
                    throw new InvalidArgumentException("is given twice");
                }
                given.put(
                        each.getKey(),
                        ArgumentConverter.fromQuery(
                                parameter.type(), each.getValue().get(0)));
            } catch (InvalidArgumentException e) {
                throw e.in(each.getKey());
            }
        }
        return given;
    }

    private static Map<String, Object> fromBody(byte[] body) throws InvalidArgumentException {
        if (body.length == 0) {
            return Map.of();
        }
        String text = new String(body, StandardCharsets.UTF_8);
        // That fast decoder puts this character in place of invalid bytes.
        if (text.indexOf('\uFFFD') >= 0) {
            try {
                StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body));
            } catch (CharacterCodingException e) {
                throw new InvalidArgumentException("is not UTF-8");
            }
        }
        return ArgumentConverter.asObject(
                JsonTree.read(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text, 1));
    }

    private static Command command(MethodModel method, List<Object> arguments, @Nullable String key) {
        if (key == null || !method.isWrite()) {
            return Command.of(method.command(), arguments.toArray());
        }
        // A header has one character for each of its bytes.
        byte[] first = (method.waits() ? MAX_WAIT_MILLIS + ":" + key : key).getBytes(StandardCharsets.ISO_8859_1);
        arguments.addAll(0, List.of(first, method.command()));
        return Command.of(method.waits() ? WaitingCommands.CALL : "huck.once", arguments.toArray());
    }
}

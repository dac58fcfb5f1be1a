package dev.huck.coordination.http;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The precondition of an HTTP write, given either in Tansu's parameters or in the headers {@code If-Match} and
 * {@code If-None-Match}.
 *
 * @param alternatives the conditions of which one must be met, each as arguments of the {@code KEY} command; an
 *     unconditional write has one without arguments
 * @param status the HTTP status of the response if the condition is not met
 */
record HttpWritePrecondition(List<List<Object>> alternatives, int status) {
    /** Each entity tag may cost one log entry. */
    private static final int MAX_ENTITY_TAGS = 16;

    private static final Answer NO_STRONG_TAG =
            Answer.of(new Result.Error("CONFLICT If-Match needs an ETag of this key without W/, such as \"9\""));

    /**
     * Parses the precondition of a request.
     *
     * @throws IllegalArgumentException if the precondition is invalid, with a message for the client
     */
    static HttpWritePrecondition of(Request request, HttpWriteParameters given) {
        List<HttpWritePrecondition> all = new ArrayList<>();
        given.text("prevExist").ifPresent(value -> all.add(exists(value)));
        given.text("prevIndex").ifPresent(value -> all.add(index(value)));
        given.bytes("prevValue").ifPresent(value -> all.add(single(409, "if", "value", value)));
        request.header("if-match").ifPresent(value -> all.add(match(value)));
        request.header("if-none-match").ifPresent(value -> {
            if (!value.strip().equals("*")) {
                throw new IllegalArgumentException("If-None-Match can only be * here: the key must not exist");
            }
            all.add(single(412, "if", "missing"));
        });
        if (all.size() > 1) {
            throw new IllegalArgumentException(
                    "one condition at a time: prevExist, prevIndex, prevValue, If-Match or If-None-Match");
        }
        return all.isEmpty() ? single(409) : all.get(0);
    }

    private static HttpWritePrecondition exists(String value) {
        return switch (value) {
            case "true" -> single(409, "if", "exists");
            case "false" -> single(409, "if", "missing");
            default -> throw new IllegalArgumentException("prevExist is true or false");
        };
    }

    private static HttpWritePrecondition match(String value) {
        EntityTags tags = EntityTags.parse(value);
        if (tags.isAny()) {
            return single(412, "if", "exists");
        }
        if (tags.strong().size() > MAX_ENTITY_TAGS) {
            throw new IllegalArgumentException("If-Match may have up to " + MAX_ENTITY_TAGS + " ETags");
        }
        // A key's tag only grows. So if all attempts fail in ascending order, the key had none of the tags at some
        // time.
        return new HttpWritePrecondition(
                tags.strong().stream()
                        .sorted()
                        .map(tag -> List.<Object>of("if", "index", tag))
                        .toList(),
                412);
    }

    private static HttpWritePrecondition index(String text) {
        if (!text.matches("\\d{1,18}")) {
            throw new IllegalArgumentException("prevIndex is a number");
        }
        return single(409, "if", "index", text);
    }

    private static HttpWritePrecondition single(int status, Object... arguments) {
        return new HttpWritePrecondition(List.of(List.of(arguments)), status);
    }

    boolean isUnconditional() {
        return alternatives.equals(List.of(List.of()));
    }

    /** Sends the command {@code KEY} with each alternative in turn, until one of them is met. */
    CompletionStage<Answer> write(Client client, List<Object> arguments) {
        CompletionStage<Answer> result = CompletableFuture.completedFuture(NO_STRONG_TAG);
        for (List<Object> condition : alternatives) {
            Command command = Command.of(
                    "key", Stream.concat(arguments.stream(), condition.stream()).toArray());
            result = result.thenCompose(
                    last -> isConflict(last) ? client.ask(command) : CompletableFuture.completedFuture(last));
        }
        return result;
    }

    private static boolean isConflict(Answer answer) {
        return answer.result() instanceof Result.Error error && error.message().startsWith("CONFLICT ");
    }
}

package dev.huck.service.http.api;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

/** Says which part of a request is wrong. Each enclosing array and object adds to the path, so a valid request builds none. */
final class InvalidArgumentException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int MAX_QUOTED_LENGTH = 100;

    private final transient Deque<String> path = new ArrayDeque<>();

    /** @param predicate completes a sentence whose subject is the part, as "is missing" does */
    InvalidArgumentException(String predicate) {
        super(predicate, null, false, false);
    }

    /** Adds the name or index under which the part is found, and returns this exception. */
    InvalidArgumentException in(Object nameOrIndex) {
        path.addFirst(shorten(nameOrIndex.toString()));
        return this;
    }

    /** Keeps a client's text from making an error as long as the request. */
    static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= MAX_QUOTED_LENGTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_LENGTH)) + "...";
    }

    ProblemDetails toProblem() {
        if (path.isEmpty()) {
            return ProblemDetails.of(400, "the body " + getMessage());
        }
        String subject = path.size() == 1 ? "the parameter '" + path.getFirst() : "'" + String.join("/", path);
        return ProblemDetails.of(400, subject + "' " + getMessage())
                .with("parameter", path.getFirst())
                .with(
                        "pointer",
                        path.stream()
                                .map(step -> step.replace("~", "~0").replace("/", "~1"))
                                .collect(Collectors.joining("/", "/", "")));
    }
}

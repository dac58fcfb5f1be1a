package dev.huck.service.http.api;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.internal.ReservedErrors;
import dev.huck.service.http.Response;
import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.Member;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the answer to a call into its response. */
final class CallResponses {
    /** The status of the service's own exceptions, and of nothing else. */
    static final int EXCEPTION_STATUS = 422;

    private static final Logger log = LoggerFactory.getLogger(CallResponses.class);
    private static final Response NO_CONTENT = Response.empty(204);

    /** The reply for an undeclared exception of Kotlin names the class. The group is its simple name. */
    private static final Pattern UNDECLARED_EXCEPTION =
            Pattern.compile("\\S+ \\{\"@type\":\"(?:[^\"]*[.$])?([^\"]+)\"");

    private static final Pattern REFUSED_ARGUMENT = Pattern.compile("ERR invalid '([^']+)' for '[^']+': ");

    private CallResponses() {}

    static Response of(MethodModel method, Answer answer) {
        try {
            if (answer.result() instanceof Result.Error error) {
                return problem(method, answer, error.message()).toResponse();
            }
            return method.result() == null
                    ? NO_CONTENT
                    : Response.of(200, ServiceResource.JSON, method.resultToJson(answer.result()) + "\n");
        } catch (IOException e) {
            log.error("the reply of {} does not fit the method's description", method.name(), e);
            return ProblemDetails.of(500, method.name() + " was executed, but this node can't read its reply")
                    .with("code", "NOREPLY")
                    .toResponse();
        }
    }

    private static ProblemDetails problem(MethodModel method, Answer answer, String error) throws IOException {
        if (answer.outcome() != Answer.Outcome.ANSWERED || error.equals(ReservedErrors.MIGRATING)) {
            return ProblemDetails.of(answer);
        }
        Declared declared = method.exceptions().get(ReservedErrors.code(error));
        if (declared != null) {
            return exception(declared.name(), declared, error);
        }
        Matcher undeclared = UNDECLARED_EXCEPTION.matcher(error);
        if (method.hasUndeclaredExceptions() && undeclared.lookingAt()) {
            return exception(undeclared.group(1), null, error);
        }
        // A record's constructor, or one of the service's limits, may refuse an argument that has the right type.
        Matcher refused = REFUSED_ARGUMENT.matcher(error);
        if (refused.lookingAt()) {
            for (Member each : method.parameters().members()) {
                if (refused.group(1).equals(each.name())
                        || refused.group(1).equals("argument" + (each.position() + 1))) {
                    return new InvalidArgumentException("is invalid: " + error.substring(refused.end()))
                            .in(each.name())
                            .toProblem();
                }
            }
        }
        return ProblemDetails.of(answer);
    }

    /** Takes apart a reply such as {@code OVERDRAWN {"missing":5} anna has only 25}, which may lack the fields or the message. */
    private static ProblemDetails exception(String name, @Nullable Declared type, String error) throws IOException {
        String code = ReservedErrors.code(error);
        String rest = error.substring(code.length());
        String fields = "{}";
        if (rest.startsWith(" {")) {
            ResultConverter.Converted converted = ResultConverter.convertFirst(type, rest, false);
            fields = converted.json();
            rest = rest.substring(converted.end());
        }
        return ProblemDetails.of(EXCEPTION_STATUS, rest.isEmpty() ? "" : rest.substring(1))
                .with("code", code)
                .with("exception", name)
                .with("fields", new JsonTree.Raw(fields));
    }
}

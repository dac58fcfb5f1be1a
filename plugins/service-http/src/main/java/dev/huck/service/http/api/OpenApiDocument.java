package dev.huck.service.http.api;

import static dev.huck.service.http.api.JsonTree.object;

import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.Member;
import dev.huck.service.http.api.ValueType.OrNull;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Describes a typed service in OpenAPI 3.1. */
final class OpenApiDocument {
    private static final List<String> PROBLEM_MEMBERS = List.of("type", "title", "status", "detail");

    private final ServiceModel service;
    private final JsonSchemas schemas = new JsonSchemas();
    private final Set<String> operationIds = new HashSet<>();

    private OpenApiDocument(ServiceModel service) {
        this.service = service;
        service.methods().forEach(method -> operationIds.add(method.name()));
    }

    /** Returns the document as a {@link JsonTree}. */
    static Map<String, Object> of(ServiceModel service) {
        return new OpenApiDocument(service).build();
    }

    private Map<String, Object> build() {
        Map<String, Object> paths = object();
        for (MethodModel method : service.methods()) {
            Map<String, Object> operations = object("post", post(method));
            if (!method.isWrite()) {
                operations.put("get", get(method));
            }
            paths.put(CallResource.PATH + method.name(), operations);
        }
        ValueType events = service.events();
        if (events != null) {
            paths.put(FeedResource.PATH, object("get", feed(events)));
        }
        return object(
                "openapi", "3.1.1",
                "info", object("title", service.name(), "version", String.valueOf(service.version())),
                // A relative address also holds for a group, and behind a proxy.
                "servers", List.of(object("url", ".")),
                "security", List.of(object(), object("basic", List.of())),
                "paths", paths,
                "components",
                        object(
                                "schemas", schemas.components(),
                                "securitySchemes", object("basic", object("type", "http", "scheme", "basic"))));
    }

    private Map<String, Object> post(MethodModel method) {
        Map<String, Object> operation = operation(method.name(), method, new ArrayList<>());
        List<Member> parameters = method.parameters().members();
        if (!parameters.isEmpty()) {
            Map<String, Object> schema = schemas.ofMembers(method.parameters(), object());
            schema.put("additionalProperties", false);
            operation.put(
                    "requestBody",
                    object(
                            "required", parameters.stream().anyMatch(Member::isRequired),
                            "content", content(ServiceResource.JSON, schema)));
        }
        operation.put("responses", responses(method));
        return operation;
    }

    private Map<String, Object> get(MethodModel method) {
        List<Object> parameters = new ArrayList<>();
        for (Member each : method.parameters().members()) {
            ValueType type = each.type() instanceof OrNull nullable ? nullable.content() : each.type();
            Map<String, Object> parameter = object("name", each.name(), "in", "query", "required", each.isRequired());
            parameter.putAll(
                    ArgumentConverter.isPlainInQuery(type)
                            ? object("schema", schemas.of(type))
                            : object("content", content(ServiceResource.JSON, schemas.of(type))));
            parameters.add(parameter);
        }
        Map<String, Object> operation = operation(uniqueId(method.name() + "ByGet"), method, parameters);
        operation.put("responses", responses(method));
        return operation;
    }

    private String uniqueId(String wanted) {
        return operationIds.add(wanted) ? wanted : uniqueId(wanted + "_");
    }

    private static Map<String, Object> operation(String id, MethodModel method, List<Object> parameters) {
        Map<String, Object> operation = object("operationId", id);
        if (!method.summary().isEmpty()) {
            operation.put("summary", method.summary());
        }
        operation.put("x-huck-kind", method.isWrite() ? "write" : "read");
        if (method.waits()) {
            operation.put("description", "A long poll: the response may wait until the method's timeout.");
            operation.put("x-huck-waits", true);
        }
        parameters.add(
                method.isWrite()
                        ? header(
                                CallRequest.KEY_HEADER,
                                "Makes a retry safe: a second call with this key gets the first call's response.",
                                object("type", "string", "minLength", 1))
                        : header(
                                CallRequest.CONSISTENCY_HEADER,
                                "How up to date the result must be.",
                                object("type", "string", "enum", List.of("low", "medium", "high"))));
        operation.put("parameters", parameters);
        return operation;
    }

    private static Map<String, Object> header(String name, String description, Map<String, Object> schema) {
        return object("name", name, "in", "header", "description", description, "schema", schema);
    }

    private static Map<String, Object> content(String mediaType, Map<String, Object> schema) {
        return object(mediaType, object("schema", schema));
    }

    private static Map<String, Object> response(String description, String mediaType, Map<String, Object> schema) {
        return object("description", description, "content", content(mediaType, schema));
    }

    private Map<String, Object> responses(MethodModel method) {
        ValueType result = method.result();
        Map<String, Object> responses = result == null
                ? object("204", object("description", "The method has run."))
                : object("200", response("The result.", ServiceResource.JSON, schemas.of(result)));
        if (!method.exceptions().isEmpty() || method.hasUndeclaredExceptions()) {
            responses.put(
                    String.valueOf(CallResponses.EXCEPTION_STATUS),
                    response("The method has thrown an exception.", ProblemDetails.MEDIA_TYPE, exceptions(method)));
        }
        responses.put("default", otherErrors());
        return responses;
    }

    private Map<String, Object> otherErrors() {
        return response(
                "The call has failed. After 503 it was not executed, and after 504 it may have been.",
                ProblemDetails.MEDIA_TYPE,
                problem());
    }

    private Map<String, Object> problem() {
        return schemas.named(ProblemDetails.class, "HuckProblem", () -> {
            Map<String, Object> properties = problemProperties();
            properties.put("parameter", text("The parameter that is wrong."));
            properties.put("pointer", text("The JSON Pointer of the part that is wrong."));
            properties.put("resumeAfter", text("The nearest position after which the feed can be read."));
            return object("type", "object", "properties", properties, "required", PROBLEM_MEMBERS);
        });
    }

    private static Map<String, Object> problemProperties() {
        return object(
                "type", text("Always about:blank."),
                "title", text("The name of the status."),
                "status", object("type", "integer"),
                "detail", text("What has happened, or the exception's message."),
                "code", text("The first word of the node's error reply."));
    }

    private static Map<String, Object> text(String description) {
        return object("type", "string", "description", description);
    }

    private Map<String, Object> exceptions(MethodModel method) {
        Map<String, Map<String, Object>> declared = new TreeMap<>();
        for (Declared each : method.exceptions().values()) {
            declared.put(
                    each.name(),
                    schemas.named(
                            each,
                            each.name(),
                            () -> exception(JsonSchemas.constant(each.name()), schemas.ofMembers(each, object()))));
        }
        if (!method.hasUndeclaredExceptions()) {
            return declared.size() == 1
                    ? declared.values().iterator().next()
                    : JsonSchemas.oneOf("exception", declared);
        }
        List<Map<String, Object>> all = new ArrayList<>(declared.values());
        all.add(schemas.named(
                Exception.class,
                "HuckException",
                () -> exception(
                        text("The exception's simple name."), object("type", "object", "additionalProperties", true))));
        return all.size() == 1 ? all.get(0) : object("anyOf", all);
    }

    private static Map<String, Object> exception(Map<String, Object> name, Map<String, Object> fields) {
        Map<String, Object> properties = problemProperties();
        properties.put("exception", name);
        properties.put("fields", fields);
        return object("type", "object", "properties", properties, "required", List.copyOf(properties.keySet()));
    }

    /** OpenAPI 3.1 can't describe a stream's items, so the schema is that of one event's data, as generators expect. */
    private Map<String, Object> feed(ValueType events) {
        Map<String, Object> event = schemas.named(ServiceModel.class, "HuckEvent", () -> schemas.of(events));
        Map<String, Object> position = object("type", "string", "pattern", "^[0-9]{1,19}$");
        Map<String, Object> after = object("name", FeedResource.AFTER, "in", "query", "schema", position);
        after.put("description", "The id of the event after which the stream begins, or 0. By default it begins now.");
        Map<String, Object> stream = response(
                "Server-sent events, each with its JSON as the data. An event named error has a problem, and ends the stream.",
                "text/event-stream",
                object("anyOf", List.of(event, problem())));
        return object(
                "operationId", uniqueId("followFeed"),
                "summary", "Follows the service's events.",
                "parameters",
                        List.of(after, header(FeedResource.LAST_EVENT_ID, "Replaces the parameter after.", position)),
                "responses", object("200", stream, "default", otherErrors()));
    }
}

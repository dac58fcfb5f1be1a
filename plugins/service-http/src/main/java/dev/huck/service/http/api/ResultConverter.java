package dev.huck.service.http.api;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.ListOf;
import dev.huck.service.http.api.ValueType.MapOf;
import dev.huck.service.http.api.ValueType.Member;
import dev.huck.service.http.api.ValueType.OrNull;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Converts a service's results, events and exception fields to the JSON of HTTP, in which exact numbers are strings.
 *
 * <p>A node with a newer program may have written parts that the type lacks. Those are copied, with a string in place of each number
 * that JavaScript would round.
 */
final class ResultConverter {
    private static final int MAX_DIGITS_OF_DOUBLE = 25;

    private ResultConverter() {}

    /** Converts a value from the form of a reply, where only a value with parts is written as JSON. */
    static String toJson(ValueType type, byte[] value) throws IOException {
        if (type == Scalar.BYTES) {
            return '"' + Base64.getEncoder().encodeToString(value) + '"';
        }
        String text = new String(value, StandardCharsets.UTF_8);
        if (MethodModel.isBareText(type)) {
            StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
            JsonStringEncoder.getInstance().quoteAsString(text, quoted);
            return quoted.append('"').toString();
        } else if (type == Scalar.BOOLEAN && (text.equals("1") || text.equals("0"))) {
            return String.valueOf(text.equals("1"));
        }
        try (JsonParser in = JsonTree.FACTORY.createParser(text)) {
            if (in.nextToken() == null) {
                throw new IOException("there is no value");
            }
            return toJson(type, in, true);
        }
    }

    /**
     * Converts the value at which a parser stands.
     *
     * @param keepsTypeProperty whether the outermost object keeps its {@code "@type"}
     */
    static String toJson(@Nullable ValueType type, JsonParser in, boolean keepsTypeProperty) throws IOException {
        StringWriter json = new StringWriter();
        try (JsonGenerator out = JsonTree.FACTORY.createGenerator(json)) {
            if (in.hasToken(JsonToken.START_OBJECT) && !keepsTypeProperty) {
                copyObject(type, in, out, false);
            } else {
                copy(type, in, out);
            }
        }
        return escapeUnpairedSurrogates(json.toString());
    }

    /** UTF-8 would turn each of them into a question mark. */
    private static String escapeUnpairedSurrogates(String json) {
        StringBuilder escaped = null;
        int copied = 0;
        for (int i = 0; i < json.length(); i++) {
            char each = json.charAt(i);
            if (Character.isSurrogate(each) && !Character.isBmpCodePoint(json.codePointAt(i))) {
                i++;
            } else if (Character.isSurrogate(each)) {
                escaped = escaped == null ? new StringBuilder() : escaped;
                escaped.append(json, copied, i).append("\\u").append(Integer.toHexString(each));
                copied = i + 1;
            }
        }
        return escaped == null
                ? json
                : escaped.append(json, copied, json.length()).toString();
    }

    /** @param type null if it is unknown */
    private static void copy(@Nullable ValueType type, JsonParser in, JsonGenerator out) throws IOException {
        if (type instanceof OrNull nullable) {
            copy(nullable.content(), in, out);
        } else if (in.hasToken(JsonToken.START_OBJECT)) {
            copyObject(type, in, out, true);
        } else if (in.hasToken(JsonToken.START_ARRAY)) {
            out.writeStartArray();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                copy(type instanceof ListOf list ? list.element() : null, in, out);
            }
            out.writeEndArray();
        } else if (!in.currentToken().isNumeric()) {
            out.copyCurrentEvent(in);
        } else if (type instanceof Scalar scalar
                ? scalar.json == Scalar.Json.EXACT_NUMBER
                : !fitsDouble(in.getText())) {
            out.writeString(in.getText());
        } else {
            out.writeNumber(in.getText());
        }
    }

    private static void copyObject(
            @Nullable ValueType type, JsonParser in, JsonGenerator out, boolean keepsTypeProperty) throws IOException {
        Declared declared = type instanceof Declared known ? known : null;
        out.writeStartObject();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            in.nextToken();
            boolean isType = !(type instanceof MapOf) && name.equals(Declared.TYPE_PROPERTY);
            if (isType && !keepsTypeProperty) {
                in.skipChildren();
                continue;
            }
            // Jackson writes the type before the components.
            Member member = declared == null ? null : declared.member(isType ? in.getText() : name);
            out.writeFieldName(name);
            if (isType) {
                declared = member != null && member.type() instanceof Declared subclass ? subclass : null;
                copy(null, in, out);
            } else {
                copy(type instanceof MapOf map ? map.value() : member == null ? null : member.type(), in, out);
            }
        }
        out.writeEndObject();
    }

    private static boolean fitsDouble(String number) {
        if (number.length() > MAX_DIGITS_OF_DOUBLE) {
            return false;
        }
        double rounded = Double.parseDouble(number);
        return Scalar.isInteger(number)
                ? Math.abs(rounded) < 0x1p53
                : Double.isFinite(rounded) && BigDecimal.valueOf(rounded).compareTo(new BigDecimal(number)) == 0;
    }
}

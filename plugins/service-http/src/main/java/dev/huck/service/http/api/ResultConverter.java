package dev.huck.service.http.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.huck.service.http.api.ValueType.Declared;
import dev.huck.service.http.api.ValueType.ListOf;
import dev.huck.service.http.api.ValueType.MapOf;
import dev.huck.service.http.api.ValueType.Member;
import dev.huck.service.http.api.ValueType.OrNull;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Converts a service's results, events and exception fields to the JSON of HTTP, in which exact numbers are strings.
 *
 * <p>A node with a newer program may have written parts that the type lacks. Those are copied, with a string in place of each number
 * that JavaScript would round.
 *
 * <p>The service's JSON is copied as it is, with quotes around some numbers. That is much faster than writing each token again.
 */
final class ResultConverter {
    private static final int MAX_DIGITS_OF_DOUBLE = 25;

    private final char[] source;
    private final JsonParser in;
    private final StringBuilder out;

    /** The source up to this offset has been handled. */
    private int copied;

    private ResultConverter(char[] source, JsonParser in) {
        this.source = source;
        this.in = in;
        this.out = new StringBuilder(source.length + source.length / 8 + 2);
    }

    /** Converts a value from the form of a reply, where only a value with parts is written as JSON. */
    static String toJson(ValueType type, byte[] value) throws IOException {
        if (type == ScalarType.BYTES) {
            return '"' + Base64.getEncoder().encodeToString(value) + '"';
        }
        String text = new String(value, StandardCharsets.UTF_8);
        if (MethodModel.isBareText(type)) {
            StringBuilder quoted = new StringBuilder(text.length() + 2).append('"');
            JsonStringEncoder.getInstance().quoteAsString(text, quoted);
            return quoted.append('"').toString();
        } else if (type == ScalarType.BOOLEAN && (text.equals("1") || text.equals("0"))) {
            return String.valueOf(text.equals("1"));
        }
        return convertFirst(type, text, true).json();
    }

    /**
     * The converted value at the start of a text.
     *
     * @param end the offset after the value, in that text
     */
    record Converted(String json, int end) {}

    /**
     * Converts the value at the start of a text.
     *
     * @param keepsTypeProperty whether the outermost object keeps its {@code "@type"}
     */
    static Converted convertFirst(@Nullable ValueType type, String text, boolean keepsTypeProperty) throws IOException {
        char[] source = text.toCharArray();
        try (JsonParser in = JsonTree.FACTORY.createParser(source)) {
            if (in.nextToken() == null) {
                throw new IOException("there is no value");
            }
            ResultConverter converter = new ResultConverter(source, in);
            converter.copied = converter.tokenStart();
            converter.convert(type, keepsTypeProperty);
            in.finishToken();
            int end = (int) in.currentLocation().getCharOffset();
            converter.copyUntil(end);
            return new Converted(converter.out.toString(), end);
        }
    }

    private int tokenStart() {
        return (int) in.currentTokenLocation().getCharOffset();
    }

    private void copyUntil(int end) {
        out.append(source, copied, end - copied);
        copied = end;
    }

    /** @param type null if it is unknown */
    private void convert(@Nullable ValueType type, boolean keepsTypeProperty) throws IOException {
        ValueType content = type instanceof OrNull nullable ? nullable.content() : type;
        JsonToken token = in.currentToken();
        if (token == JsonToken.START_OBJECT) {
            convertObject(content, keepsTypeProperty);
        } else if (token == JsonToken.START_ARRAY) {
            ValueType element = content instanceof ListOf list ? list.element() : null;
            while (in.nextToken() != JsonToken.END_ARRAY) {
                convert(element, true);
            }
        } else if (token.isNumeric()
                && (content instanceof ScalarType scalar
                        ? scalar.json == ScalarType.Json.EXACT_NUMBER
                        : !fitsDouble(in.getText()))) {
            copyUntil(tokenStart());
            out.append('"');
            copyUntil(copied + in.getTextLength());
            out.append('"');
        }
    }

    private void convertObject(@Nullable ValueType type, boolean keepsTypeProperty) throws IOException {
        Declared declared = type instanceof Declared known ? known : null;
        String name = in.nextFieldName();
        // Jackson writes the type before the components.
        if (!(type instanceof MapOf) && Declared.TYPE_PROPERTY.equals(name)) {
            if (keepsTypeProperty) {
                in.nextToken();
                Member member = declared == null ? null : declared.member(in.getText());
                declared = member != null && member.type() instanceof Declared subclass ? subclass : null;
                convert(null, true);
                name = in.nextFieldName();
            } else {
                copyUntil(tokenStart());
                in.nextToken();
                in.skipChildren();
                name = in.nextFieldName();
                copied = tokenStart();
            }
        }
        for (; name != null; name = in.nextFieldName()) {
            in.nextToken();
            Member member = declared == null ? null : declared.member(name);
            convert(type instanceof MapOf map ? map.value() : member == null ? null : member.type(), true);
        }
    }

    private static boolean fitsDouble(String number) {
        if (number.length() > MAX_DIGITS_OF_DOUBLE) {
            return false;
        }
        double rounded = Double.parseDouble(number);
        return ScalarType.isInteger(number)
                ? Math.abs(rounded) < 0x1p53
                : Double.isFinite(rounded) && BigDecimal.valueOf(rounded).compareTo(new BigDecimal(number)) == 0;
    }
}

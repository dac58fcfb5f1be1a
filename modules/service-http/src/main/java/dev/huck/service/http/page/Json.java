package dev.huck.service.http.page;

import java.util.Collection;
import java.util.function.BiConsumer;

/** Writes JSON, a field after the other. */
final class Json {
    private final StringBuilder text;
    private char before = '{';

    private Json(StringBuilder text) {
        this.text = text;
    }

    static Json object() {
        return new Json(new StringBuilder(4 << 10));
    }

    Json with(String name, String value) {
        name(name);
        string(value);
        return this;
    }

    Json with(String name, long value) {
        name(name);
        text.append(value);
        return this;
    }

    Json with(String name, boolean value) {
        name(name);
        text.append(value);
        return this;
    }

    /** Adds an object for each element. */
    <T> Json with(String name, Collection<T> elements, BiConsumer<Json, T> writer) {
        name(name);
        text.append('[');
        String separator = "";
        for (T element : elements) {
            text.append(separator);
            separator = ",";
            Json inner = new Json(text);
            writer.accept(inner, element);
            inner.end();
        }
        text.append(']');
        return this;
    }

    private void name(String name) {
        text.append(before);
        before = ',';
        string(name);
        text.append(':');
    }

    private void string(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char each = value.charAt(i);
            if (each == '"' || each == '\\') {
                text.append('\\').append(each);
            } else if (each < ' ' || each == '\u2028' || each == '\u2029') {
                text.append(String.format("\\u%04x", (int) each));
            } else {
                text.append(each);
            }
        }
        text.append('"');
    }

    private void end() {
        text.append(before == '{' ? "{}" : "}");
    }

    @Override
    public String toString() {
        return text + (before == '{' ? "{}" : "}");
    }
}

package dev.huck.raft.testkit.check;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import dev.huck.common.Texts;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Describes the first difference between two snapshots: a field if they are JSON, and otherwise the bytes. */
final class StateDifference {
    private static final int MAX_SHOWN_CHARS = 80;
    private static final int SHOWN_BYTES = 16;
    /** A snapshot may have a short header, such as its length, before the JSON. */
    private static final int MAX_HEADER_BYTES = 16;

    private StateDifference() {}

    /** Returns a phrase such as {@code in orders[2].day: "2031-04-01" and "2032-05-05"}. */
    static String describe(byte[] one, byte[] other) {
        for (int start = 0; start <= MAX_HEADER_BYTES && start < Math.min(one.length, other.length); start++) {
            String field = one[start] == '{' && other[start] == '{' ? describeJson(one, other, start) : null;
            if (field != null) {
                return field;
            }
        }
        int at = Arrays.mismatch(one, other);
        return "from byte " + at + " of their snapshots on: " + excerpt(one, at) + " and " + excerpt(other, at);
    }

    /** Returns null unless the bytes are JSON that differs. */
    private static @Nullable String describeJson(byte[] one, byte[] other, int start) {
        JsonFactory json = new JsonFactory();
        try (JsonParser left = json.createParser(one, start, one.length - start);
                JsonParser right = json.createParser(other, start, other.length - start)) {
            while (left.nextToken() != null && right.nextToken() != null) {
                if (left.currentToken() != right.currentToken()
                        || !left.getText().equals(right.getText())) {
                    JsonParser longer = left.currentToken().isStructEnd() ? right : left;
                    JsonStreamContext place = longer.getParsingContext();
                    boolean isInside =
                            longer.currentToken().isStructStart() || longer.currentToken() == JsonToken.FIELD_NAME;
                    String path = path(isInside ? place.getParent() : place);
                    return "in " + (path.isEmpty() ? "their fields" : path) + ": " + shown(left) + " and "
                            + shown(right);
                }
            }
            return null;
        } catch (IOException e) {
            return null;
        }
    }

    private static String path(JsonStreamContext place) {
        if (place.inRoot()) {
            return "";
        }
        String parent = path(place.getParent());
        return place.inArray()
                ? parent + "[" + place.getCurrentIndex() + "]"
                : parent + (parent.isEmpty() ? "" : ".") + place.getCurrentName();
    }

    private static String shown(JsonParser parser) throws IOException {
        String text = Texts.shortened(parser.getText(), MAX_SHOWN_CHARS);
        return switch (parser.currentToken()) {
            case FIELD_NAME -> "the key \"" + text + "\"";
            case VALUE_STRING -> "\"" + text + "\"";
            case START_OBJECT -> "an object";
            case START_ARRAY -> "a list";
            case END_OBJECT, END_ARRAY -> "nothing";
            default -> text;
        };
    }

    /** Shows the bytes around a position, which often include a key. */
    private static String excerpt(byte[] bytes, int at) {
        StringBuilder text = new StringBuilder("'");
        for (int i = Math.max(0, at - SHOWN_BYTES); i < Math.min(bytes.length, at + SHOWN_BYTES); i++) {
            text.append(
                    bytes[i] >= ' ' && bytes[i] <= '~' ? Character.toString(bytes[i]) : "\\x%02x".formatted(bytes[i]));
        }
        return text.append('\'').toString();
    }
}

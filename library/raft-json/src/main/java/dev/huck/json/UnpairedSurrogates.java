package dev.huck.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.IOContext;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Finds half a character, as {@code substring} leaves of an emoji. JSON can escape such a surrogate, but UTF-8 replaces
 * it by a question mark.
 */
final class UnpairedSurrogates {
    private static final int ESCAPE_LENGTH = 6;

    private UnpairedSurrogates() {}

    /** Returns the index of the first unpaired surrogate, or -1. */
    static int indexIn(String text) {
        for (int i = 0; i < text.length(); ) {
            int codePoint = text.codePointAt(i);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                return i;
            }
            i += Character.charCount(codePoint);
        }
        return -1;
    }

    /** Returns a factory whose parsers also read an unpaired surrogate in the key of a map. */
    static JsonFactory readableInKeys(JsonFactoryBuilder settings) {
        return new JsonFactory(settings) {
            private static final long serialVersionUID = 1;

            @Override
            protected JsonParser _createParser(byte[] json, int start, int length, IOContext context)
                    throws IOException {
                // Jackson refuses the escape in a key, but its slower parser for characters takes the surrogate itself.
                return isEscapedIn(json, start, start + length)
                        ? _createParser(new StringReader(unescapeSurrogates(json, start, start + length)), context)
                        : super._createParser(json, start, length, context);
            }
        };
    }

    /**
     * Returns JSON that Jackson has refused, in a form whose keys every version of Jackson reads.
     *
     * @throws IOException the failure, if no unpaired surrogate can be its cause
     */
    static String unescapeOrThrow(byte[] json, IOException failure) throws IOException {
        if (!isEscapedIn(json, 0, json.length)) {
            throw failure;
        }
        return unescapeSurrogates(json, 0, json.length);
    }

    private static String unescapeSurrogates(byte[] json, int start, int end) {
        StringBuilder text = new StringBuilder(end - start);
        int copied = start;
        int i = start;
        while (i < end) {
            char escaped = escaped(json, i, end);
            if (Character.isSurrogate(escaped)) {
                text.append(new String(json, copied, i - copied, StandardCharsets.UTF_8))
                        .append(escaped);
                i += ESCAPE_LENGTH;
                copied = i;
            } else {
                i += json[i] == '\\' ? 2 : 1;
            }
        }
        return text.append(new String(json, copied, end - copied, StandardCharsets.UTF_8))
                .toString();
    }

    private static boolean isEscapedIn(byte[] json, int start, int end) {
        int i = start;
        while (i < end) {
            if (json[i] != '\\') {
                i++;
            } else if (!Character.isSurrogate(escaped(json, i, end))) {
                i += 2;
            } else if (Character.isSurrogatePair(escaped(json, i, end), escaped(json, i + ESCAPE_LENGTH, end))) {
                i += 2 * ESCAPE_LENGTH;
            } else {
                return true;
            }
        }
        return false;
    }

    /** Returns the character of the Unicode escape at a position; zero if there is none. */
    private static char escaped(byte[] json, int position, int end) {
        if (end - position < ESCAPE_LENGTH || json[position] != '\\' || json[position + 1] != 'u') {
            return 0;
        }
        String digits = new String(json, position + 2, ESCAPE_LENGTH - 2, StandardCharsets.US_ASCII);
        return digits.chars().allMatch(HexFormat::isHexDigit) ? (char) HexFormat.fromHexDigits(digits) : 0;
    }
}

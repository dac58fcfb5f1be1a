package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import party.iroiro.luajava.LuaNatives;

/** One call of {@code cjson.decode}, which builds the value directly on the Lua stack. */
final class JsonDecoder {
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int END = 0;
    /** The numbers that C reads, but that JSON forbids. */
    private static final Pattern INVALID_NUMBER =
            Pattern.compile("[-+]?(?:(0x[0-9a-f]+)|(inf(?:inity)?)|nan)", Pattern.CASE_INSENSITIVE);

    private static final int MAX_INVALID_NUMBER_BYTES = 64;

    /** The kinds of token, with the names that the errors of cjson use. */
    private enum JsonToken {
        T_OBJ_BEGIN,
        T_OBJ_END,
        T_ARR_BEGIN,
        T_ARR_END,
        T_STRING,
        T_NUMBER,
        T_BOOLEAN,
        T_NULL,
        T_COLON,
        T_COMMA,
        T_END,
        T_ERROR
    }

    private final LuaStack stack;
    private final LuaNatives lua;
    private final ByteBuffer text;
    private final CjsonLibrary.CjsonOptions options;
    private final ScriptBudget budget;
    private final EncodingBuffer string;
    private int at;
    private int tokenStart;
    private String problem = "";

    JsonDecoder(LuaStack stack, ByteBuffer text, CjsonLibrary.CjsonOptions options, ScriptBudget budget) {
        this.stack = stack;
        this.lua = stack.lua;
        this.text = text;
        this.options = options;
        this.budget = budget;
        this.string = new EncodingBuffer(budget);
    }

    /** Pushes the decoded value. */
    void decode() {
        if (text.limit() >= 2 && (peek(0) == 0 || peek(1) == 0)) {
            throw new LuaLibraryException("JSON parser does not support UTF-16 or UTF-32");
        }
        budget.chargeSteps(text.limit());
        value(next(), 0);
        require(next(), JsonToken.T_END, "the end");
    }

    private void require(JsonToken found, JsonToken expected, String description) {
        if (found != expected) {
            throw unexpected(found, description);
        }
    }

    private LuaLibraryException unexpected(JsonToken found, String expected) {
        return new LuaLibraryException("Expected " + expected + " but found "
                + (found == JsonToken.T_ERROR ? problem : found.name()) + " at character " + (tokenStart + 1));
    }

    /** Completes the value that begins with a token. A string, number, boolean or null is already on the stack. */
    private void value(JsonToken token, int depth) {
        budget.chargeValues(1);
        switch (token) {
            case T_STRING, T_NUMBER, T_BOOLEAN, T_NULL -> {}
            case T_OBJ_BEGIN -> object(depth + 1);
            case T_ARR_BEGIN -> array(depth + 1);
            default -> throw unexpected(token, "value");
        }
    }

    private void open(int depth) {
        if (!options.mayDecode(depth) || !stack.reserve(8)) {
            throw new LuaLibraryException("Found too many nested data structures (" + depth + ") at character " + at);
        }
        lua.lua_createtable(stack.state, 0, 0);
    }

    private void object(int depth) {
        open(depth);
        JsonToken token = next();
        if (token == JsonToken.T_OBJ_END) {
            return;
        }
        while (true) {
            require(token, JsonToken.T_STRING, "object key string");
            require(next(), JsonToken.T_COLON, "colon");
            value(next(), depth);
            lua.lua_rawset(stack.state, -3);
            token = next();
            if (token == JsonToken.T_OBJ_END) {
                return;
            }
            require(token, JsonToken.T_COMMA, "comma or object end");
            token = next();
        }
    }

    private void array(int depth) {
        open(depth);
        JsonToken token = next();
        if (token == JsonToken.T_ARR_END) {
            return;
        }
        for (int i = 1; ; i++) {
            value(token, depth);
            lua.lua_rawseti(stack.state, -2, i);
            token = next();
            if (token == JsonToken.T_ARR_END) {
                return;
            }
            require(token, JsonToken.T_COMMA, "comma or array end");
            token = next();
        }
    }

    private int peek(int index) {
        return index < text.limit() ? text.get(index) & 0xff : END;
    }

    /** Reads a token, and pushes its value if it has one. */
    private JsonToken next() {
        int first = peek(at);
        while (first == ' ' || first == '\t' || first == '\n' || first == '\r') {
            first = peek(++at);
        }
        tokenStart = at++;
        return switch (first) {
            case '{' -> JsonToken.T_OBJ_BEGIN;
            case '}' -> JsonToken.T_OBJ_END;
            case '[' -> JsonToken.T_ARR_BEGIN;
            case ']' -> JsonToken.T_ARR_END;
            case ':' -> JsonToken.T_COLON;
            case ',' -> JsonToken.T_COMMA;
            case '"' -> string();
            case END -> JsonToken.T_END;
            default -> literal(first);
        };
    }

    private JsonToken error(String what, int position) {
        problem = what;
        tokenStart = position;
        return JsonToken.T_ERROR;
    }

    private JsonToken literal(int first) {
        if (takeWord("true") || takeWord("false")) {
            lua.lua_pushboolean(stack.state, first == 't' ? 1 : 0);
            return JsonToken.T_BOOLEAN;
        } else if (takeWord("null")) {
            lua.lua_pushlightuserdata(stack.state, 0);
            return JsonToken.T_NULL;
        }
        boolean isNumeric = first == '-' || isDigit(first);
        int digits = first == '-' || first == '+' ? tokenStart + 1 : tokenStart;
        boolean isInvalid = first == '+'
                || (peek(digits) == '0' && (isDigit(peek(digits + 1)) || (peek(digits + 1) | ' ') == 'x'))
                || startsWithIgnoringCase(digits, "inf")
                || startsWithIgnoringCase(digits, "nan");
        if (isInvalid ? options.decodesInvalid == 0 : !isNumeric) {
            return error(isNumeric ? "invalid number" : "invalid token", tokenStart);
        }
        return (isInvalid && takeInvalidNumber()) || takeNumber(digits)
                ? JsonToken.T_NUMBER
                : error("invalid number", tokenStart);
    }

    private boolean takeWord(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (peek(tokenStart + i) != word.charAt(i)) {
                return false;
            }
        }
        at = tokenStart + word.length();
        return true;
    }

    private boolean startsWithIgnoringCase(int from, String word) {
        for (int i = 0; i < word.length(); i++) {
            if ((peek(from + i) | ' ') != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    private String ascii(int from, int to) {
        return StandardCharsets.ISO_8859_1.decode(text.slice(from, to - from)).toString();
    }

    private boolean takeInvalidNumber() {
        Matcher number = INVALID_NUMBER.matcher(
                ascii(tokenStart, Math.min(text.limit(), tokenStart + MAX_INVALID_NUMBER_BYTES)));
        if (!number.lookingAt()) {
            return false;
        }
        at = tokenStart + number.end();
        double value = number.group(2) != null ? Double.POSITIVE_INFINITY : Double.NaN;
        if (number.group(1) != null) {
            value = Double.parseDouble(number.group(1) + "p0");
        }
        lua.lua_pushnumber(stack.state, peek(tokenStart) == '-' ? -value : value);
        return true;
    }

    private int skipDigits(int from) {
        int end = from;
        while (isDigit(peek(end))) {
            end++;
        }
        return end;
    }

    /** Reads a decimal number whose digits begin at the given position. Returns false if there are no digits. */
    private boolean takeNumber(int from) {
        int point = skipDigits(from);
        int end = peek(point) == '.' ? skipDigits(point + 1) : point;
        int decimals = Math.max(0, end - point - 1);
        int digits = point - from + decimals;
        if (digits == 0) {
            return false;
        }
        int exponent = peek(end + 1) == '-' || peek(end + 1) == '+' ? end + 2 : end + 1;
        at = (peek(end) | ' ') == 'e' && isDigit(peek(exponent)) ? skipDigits(exponent) : end;
        double value;
        if (at == end && digits <= NumberFormats.SAFE_DIGITS) {
            long whole = 0;
            for (int i = from; i < end; i++) {
                whole = i == point ? whole : 10 * whole + peek(i) - '0';
            }
            value = (double) whole / NumberFormats.POWERS_OF_TEN[decimals];
        } else {
            value = Double.parseDouble(ascii(from, at));
        }
        lua.lua_pushnumber(stack.state, peek(tokenStart) == '-' ? -value : value);
        return true;
    }

    private JsonToken string() {
        string.clear();
        while (true) {
            int from = at;
            int next = peek(at);
            while (next != '"' && next != '\\' && next != END) {
                next = peek(++at);
            }
            string.add(text, from, at);
            if (next == END) {
                return error("unexpected end of string", at);
            } else if (next == '"') {
                at++;
                string.push(stack);
                return JsonToken.T_STRING;
            }
            int escape = ESCAPES.indexOf(peek(at + 1));
            if (escape >= 0) {
                string.add(ESCAPED.charAt(escape));
                at += 2;
            } else if (peek(at + 1) != 'u') {
                return error("invalid escape code", at);
            } else if (!takeUnicodeEscape()) {
                return error("invalid unicode escape code", at);
            }
        }
    }

    private boolean takeUnicodeEscape() {
        int first = codeUnit(at);
        boolean isPair = first >= 0 && Character.isSurrogate((char) first);
        int second = isPair ? codeUnit(at + 6) : 0;
        if (first < 0 || (isPair && !Character.isSurrogatePair((char) first, (char) second))) {
            return false;
        }
        int codePoint = isPair ? Character.toCodePoint((char) first, (char) second) : first;
        for (byte each : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)) {
            string.add(each);
        }
        at += isPair ? 12 : 6;
        return true;
    }

    /** Returns the value of the escape with four hexadecimal digits at a position, or -1 if there is none. */
    private int codeUnit(int from) {
        if (peek(from) != '\\' || peek(from + 1) != 'u') {
            return -1;
        }
        int value = 0;
        for (int i = from + 2; i < from + 6; i++) {
            if (!HexFormat.isHexDigit(peek(i))) {
                return -1;
            }
            value = 16 * value + HexFormat.fromHexDigit(peek(i));
        }
        return value;
    }
}

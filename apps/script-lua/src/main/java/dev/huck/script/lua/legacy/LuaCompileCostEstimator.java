package dev.huck.script.lua.legacy;

import dev.huck.script.lua.binding.LuaTokenizer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.regex.Pattern;

/** Estimates, in steps, the parts of compiling a script whose time grows with the square of the script's length. */
final class LuaCompileCostEstimator {
    /** Lua's compiler keeps the jumps for these keywords in linked lists, and traverses a list to append to it. */
    private static final Set<String> JUMPS = Set.of("and", "or", "elseif", "break");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:\\d{1,2}(?=\\d))?(.)", Pattern.DOTALL);

    private LuaCompileCostEstimator() {}

    static long steps(byte[] source) {
        String text = new String(source, StandardCharsets.ISO_8859_1);
        LuaHashCollisionCounter collisions = new LuaHashCollisionCounter();
        long jumps = 0;
        int at = 0;
        while (at < text.length()) {
            int end = LuaTokenizer.end(text, at);
            String token = text.substring(at, end);
            if (JUMPS.contains(token)) {
                jumps++;
            } else if (token.length() >= LuaHashCollisionCounter.LONG_STRING_BYTES && !token.startsWith("--")) {
                collisions.onStringCreated(ByteBuffer.wrap(content(token).getBytes(StandardCharsets.ISO_8859_1)));
            }
            at = end;
        }
        return collisions.steps() + jumps * jumps / 2 / LuaHashCollisionCounter.COMPARISONS_PER_STEP;
    }

    /** Returns the string that a name or literal denotes, approximating each escape sequence by its last character. */
    private static String content(String token) {
        char first = token.charAt(0);
        if (first == '"' || first == '\'') {
            return ESCAPE.matcher(token.substring(1, token.length() - 1)).replaceAll("$1");
        }
        int bracket = first == '[' ? token.indexOf('[', 1) + 1 : 0;
        return token.substring(bracket, Math.max(bracket, token.length() - bracket));
    }
}

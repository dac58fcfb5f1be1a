package dev.huck.script.lua.legacy;

import dev.huck.script.lua.binding.LuaTokenizer;
import java.nio.charset.StandardCharsets;

/**
 * Rewrites a script so that Lua's compiler cannot fold powers and remainders of constants, whose results depend on the
 * processor. {@code a ^ b} becomes {@code a ^""^ b}, and {@code a % b} becomes {@code a %""^ b}. {@link LuaFunctionInstrumenter}
 * removes the inserted operation again.
 *
 * <p>Also declares a hidden variable in each vararg function. {@link LuaFunctionInstrumenter} stores the varargs in it, so that
 * the sandbox can see how much memory they take.
 */
final class LuaSourcePreprocessor {
    /** The second variable shadows the first, so no script can change the first. */
    private static final String VARARGS = " local __varargs__, __varargs__;";

    private LuaSourcePreprocessor() {}

    static byte[] prepare(byte[] source) {
        String text = new String(source, StandardCharsets.ISO_8859_1);
        StringBuilder changed = new StringBuilder(VARARGS);
        boolean isHeading = false; // This flag is true from the keyword "function" to the end of its parameter list.
        boolean hasVarargs = false;
        int at = 0;
        while (at < text.length()) {
            int end = LuaTokenizer.end(text, at);
            changed.append(text, at, end);
            if (text.charAt(at) == '^' || text.charAt(at) == '%') {
                changed.append("\"\"^");
            } else if (end - at == "function".length() && text.startsWith("function", at)) {
                isHeading = true;
                hasVarargs = false;
            } else if (text.startsWith("...", at)) {
                hasVarargs = true;
            } else if (isHeading && text.charAt(at) == ')') {
                changed.append(hasVarargs ? VARARGS : "");
                isHeading = false;
            }
            at = end;
        }
        return changed.toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}

package dev.huck.script.lua;

import java.nio.charset.StandardCharsets;

/**
 * Keeps Lua's compiler from working out powers and remainders of constants, as its results depend on the processor. So
 * {@code a ^ b} becomes {@code a ^""^ b}, and {@code a % b} becomes {@code a %""^ b}. {@link Instructions} takes the addition out again.
 *
 * <p>Also gives each function with {@code ...} a variable, in which {@link Instructions} keeps those values: only there can the
 * sandbox see how much memory they take.
 */
final class Source {
    /** The second hides the first, so no script can change it. */
    private static final String VARARGS = " local __varargs__, __varargs__;";

    private Source() {}

    static byte[] prepare(byte[] source) {
        String text = new String(source, StandardCharsets.ISO_8859_1);
        StringBuilder changed = new StringBuilder(VARARGS);
        boolean isHeading = false; // from "function" to the end of its parameters
        boolean hasVarargs = false;
        int at = 0;
        while (at < text.length()) {
            int end = Tokens.end(text, at);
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

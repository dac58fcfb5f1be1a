package dev.huck.runtime.user;

import dev.huck.common.Texts;
import java.nio.charset.StandardCharsets;

/**
 * Converts between the bytes that clients send and the strings of the ACL classes, which hold one character for each
 * byte (ISO 8859-1).
 */
public final class Latin1Strings {
    private static final int MAX_LOGGED_LENGTH = 64;

    private Latin1Strings() {}

    /** Returns a string with one character for each byte. */
    public static String of(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Returns a string with one character for each UTF-8 byte of a Unicode string, such as an option's value. */
    public static String of(String unicode) {
        return of(unicode.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the bytes of a string that holds one character for each byte. */
    public static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns a string that is safe to log: shortened, and with only printable ASCII characters. */
    static String printable(String text) {
        return Texts.shortened(text, MAX_LOGGED_LENGTH).replaceAll("[^ -~]", "?");
    }
}

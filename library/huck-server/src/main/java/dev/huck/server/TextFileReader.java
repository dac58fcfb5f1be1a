package dev.huck.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;

/** Reads text files that settings name: UTF-8, or UTF-16 with a byte order mark. */
final class TextFileReader {
    private TextFileReader() {}

    /**
     * Reads a secret from a file that must contain exactly one line.
     *
     * @throws UsageException if the file can't be read, its first line is empty, or it has more lines
     */
    static String firstLine(SettingValue file) {
        String text = text(file);
        String line = text.lines().findFirst().orElse("");
        if (line.isBlank()) {
            throw file.invalid("its first line is empty");
        }
        if (text.lines().skip(1).anyMatch(more -> !more.isBlank())) {
            throw file.invalid("it has more than one line");
        }
        return line;
    }

    /**
     * Reads a whole file as text.
     *
     * @throws UsageException if the file can't be read, or is not valid text
     */
    static String text(SettingValue file) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file.asPath());
        } catch (NoSuchFileException e) {
            throw file.invalid("there is no such file");
        } catch (IOException e) {
            throw file.invalid("it can't be read: " + e.getMessage());
        }
        CharsetDecoder decoder = charset(bytes).newDecoder();
        CharBuffer text = CharBuffer.allocate(bytes.length);
        boolean isMalformed = decoder.decode(ByteBuffer.wrap(bytes), text, true).isError();
        text.flip();
        if (isMalformed) {
            throw new UsageException(file.value() + ":" + (text + "|").lines().count()
                    + ": this line is not valid UTF-8; save the file as UTF-8");
        }
        if (text.chars().anyMatch(c -> c == 0)) {
            throw file.invalid("it has zero bytes, like UTF-16 without a byte order mark; save the file as UTF-8");
        }
        return text.toString().startsWith("\uFEFF") ? text.toString().substring(1) : text.toString();
    }

    /** UTF-16 needs its byte order mark, from which the decoder takes the byte order. */
    private static Charset charset(byte[] bytes) {
        int first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return first == 0xfeff || first == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }
}

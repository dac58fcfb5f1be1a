package dev.huck.log.lmdb;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A directory path in the form that LMDB needs. Paths are passed to native code in the JVM's default charset, which
 * {@code -Dfile.encoding} sets, while the file system may use another charset. This class returns the characters that
 * encode to the right bytes.
 */
final class NativeEncodedPath extends File {
    private static final long serialVersionUID = 1;

    private final String text;

    private NativeEncodedPath(Path directory, String text) {
        super(directory.toString());
        this.text = text;
    }

    /**
     * Converts a directory path for LMDB.
     *
     * @param directory an absolute path
     * @param charset the charset in which native code receives paths
     * @throws IOException if that charset can't represent the path
     */
    static File of(Path directory, Charset charset) throws IOException {
        if (!"file".equals(directory.toUri().getScheme()) || File.separatorChar != '/') {
            return directory.toFile();
        }
        byte[] name = bytes(directory.toUri().getRawPath());
        String text = new String(name, charset);
        if (!Arrays.equals(text.getBytes(charset), name)) {
            throw new IOException(directory + " has letters that the charset " + charset
                    + " of this JVM does not support: start it with LANG=C.UTF-8 and without -Dfile.encoding");
        }
        return new NativeEncodedPath(directory, text);
    }

    /**
     * Returns the raw bytes of a path from its URI. A path's string is of no use for this, because it is already
     * decoded.
     */
    private static byte[] bytes(String raw) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] escaped = raw.getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < escaped.length; i++) {
            if (escaped[i] == '%') {
                bytes.write(Integer.parseInt(raw.substring(i + 1, i + 3), 16));
                i += 2;
            } else {
                bytes.write(escaped[i]);
            }
        }
        return bytes.toByteArray();
    }

    /** Returns the string that lmdbjava passes to native code. */
    @Override
    public String getAbsolutePath() {
        return text;
    }
}

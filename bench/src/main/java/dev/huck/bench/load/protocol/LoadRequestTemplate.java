package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;

/** A request that is encoded once; only the digits of its key change. */
final class LoadRequestTemplate {
    private static final long SEED = 1;

    private final byte[] request;
    private final int first;
    private final int digits;

    /**
     * Creates a template from an encoded request.
     *
     * @param request an encoded request whose key ends in zeros
     * @param digits the number of zeros in the key; no run of that many zeros may occur earlier in the request
     */
    LoadRequestTemplate(byte[] request, int digits) {
        this.request = request;
        this.first = new String(request, StandardCharsets.ISO_8859_1).indexOf("0".repeat(digits));
        this.digits = digits;
    }

    int length() {
        return request.length;
    }

    void put(ByteBuffer out, long key) {
        setNumber(key);
        out.put(request);
    }

    void setNumber(long number) {
        long rest = number;
        for (int i = first + digits - 1; i >= first; i--) {
            request[i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
    }

    /** Returns a value of random letters, which is not trivially compressible. */
    static String randomLetters(int size) {
        SplittableRandom random = new SplittableRandom(SEED);
        StringBuilder value = new StringBuilder(size);
        for (int i = 0; i < size; i++) {
            value.append((char) random.nextInt('a', 'z' + 1));
        }
        return value.toString();
    }
}

package dev.huck.raft.api;

/** Parses decimal numbers as strictly as Redis, in values and in arguments. */
public final class Integers {
    private Integers() {}

    /**
     * Parses a signed 64-bit number without a plus sign, leading zeros or spaces.
     *
     * @param bytes contains the number
     * @param start index of the first byte
     * @param end index after the last byte
     * @return the number
     * @throws CommandException {@code ERR value is not an integer or out of range}
     */
    public static long parse(byte[] bytes, int start, int end) {
        int at = start;
        boolean negative = at < end && bytes[at] == '-';
        if (negative) {
            at++;
        }
        int digits = end - at;
        if (digits < 1 || digits > 19 || (bytes[at] == '0' && (digits > 1 || negative))) {
            throw notAnInteger();
        }
        // Accumulate a negative number, because the negative range is larger by one. With at most nineteen digits, an
        // overflow makes the value positive.
        long value = 0;
        for (; at < end; at++) {
            int digit = bytes[at] - '0';
            if (digit < 0 || digit > 9) {
                throw notAnInteger();
            }
            value = value * 10 - digit;
        }
        if (value > 0 || (!negative && value == Long.MIN_VALUE)) {
            throw notAnInteger();
        }
        return negative ? value : -value;
    }

    private static CommandException notAnInteger() {
        return new CommandException("ERR value is not an integer or out of range");
    }
}

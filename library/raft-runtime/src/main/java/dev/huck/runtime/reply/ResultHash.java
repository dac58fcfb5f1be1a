package dev.huck.runtime.reply;

import org.jspecify.annotations.Nullable;

/** The hash of a command's result, which replicas compare. It follows the reply as it is written, until a result is set. */
final class ResultHash {
    // The numbers with which each kind of call is hashed. Never change them: nodes of all builds compare the hashes.
    static final int SIMPLE = 1;
    static final int ERROR = 2;
    static final int INTEGER = 3;
    static final int BULK = 4;
    static final int ARRAY = 7;
    static final int DECIMAL = 10;
    static final int BOOL = 11;
    private static final int DECIMAL_TEXT = 13;
    private static final int PAIRS = 14;
    private static final int ENTRIES = 16;

    private static final long OK_HASH = DeterministicHash.mix(DeterministicHash.mix(0, SIMPLE), "OK");
    private static final long OK_ALTERNATE_HASH = DeterministicHash.mix(0, 1);

    /** Hash of the command's reply, computed even without a receiver; replaced once the result is known. */
    private long hash;

    private boolean settled;

    /**
     * The hash that the result would have if the state machine were written in the other style: command table or free
     * form.
     */
    private long alternate;

    /** Whether the style of the state machine makes no difference to the hash, or the other style's hash is known. */
    private boolean alternateSettled;

    private @Nullable Object result;

    /** Hash of the reply that was written after the result was set, if any. */
    private long replied;

    /**
     * The alternate hash of a result that another guard computed, which the reply written afterwards must not change.
     */
    private record DelegatedResult(long alternate) {}

    void reset() {
        hash = 0;
        settled = false;
        alternate = 0;
        alternateSettled = false;
        result = null;
        replied = 0;
    }

    /** Forgets the reply so far, but not a result that was set. */
    void discard() {
        replied = 0;
        if (!settled) {
            hash = 0;
            alternate = 0;
        }
    }

    /** Drops the reference to the result, which may be large. */
    void releaseResult() {
        result = null;
    }

    void setResult(@Nullable Object value) {
        hash = DeterministicHash.value(0, value);
        settled = true;
        result = value;
    }

    void setResult(ResultHash apart) {
        setResult((Object) apart.value());
        result = new DelegatedResult(DeterministicHash.value(0, apart.alternate()));
    }

    void settleAlternate() {
        alternateSettled = true;
    }

    long value() {
        return hash;
    }

    long alternate() {
        if (result instanceof DelegatedResult apart) {
            return apart.alternate;
        }
        if (!settled) {
            return alternateSettled ? hash : alternate;
        }
        return alternateSettled ? alternate : replied != 0 ? replied : DeterministicHash.reply(0, result);
    }

    /** Runs a task whose replies are not part of the result. */
    void whileSettled(Runnable task) {
        boolean before = settled;
        settled = true;
        task.run();
        settled = before;
    }

    /** Hashes {@code OK} at once if it is the whole reply so far; otherwise returns false. */
    boolean tryOk() {
        if (settled || hash != 0 || alternate != 0) {
            return false;
        }
        hash = OK_HASH;
        alternate = OK_ALTERNATE_HASH;
        return true;
    }

    void simple(String text) {
        mix(SIMPLE, text);
        alternate = text.equals("OK") ? DeterministicHash.mix(alternate, 1) : DeterministicHash.value(alternate, text);
    }

    void error(String message) {
        mix(ERROR, message);
        alternate = hash;
    }

    void integer(long value) {
        mix(INTEGER, value);
        alternate = DeterministicHash.value(alternate, value);
    }

    void nil() {
        mix(5, 0);
        alternate = DeterministicHash.mix(alternate, 1);
    }

    void nilArray() {
        mix(6, 0);
    }

    void array(int size) {
        mix(ARRAY, size);
        alternate = DeterministicHash.mix(DeterministicHash.mix(alternate, 9), size);
    }

    void map(int size) {
        mix(8, size);
    }

    void set(int size) {
        mix(9, size);
    }

    void pairs(int size) {
        mix(PAIRS, size);
    }

    void entries(int size) {
        mix(ENTRIES, size);
    }

    void decimal(double value) {
        mix(DECIMAL, Double.doubleToLongBits(value));
        alternate = DeterministicHash.value(alternate, value);
    }

    void decimal(String number) {
        mix(DECIMAL_TEXT, number);
        alternate = DeterministicHash.value(alternate, number);
    }

    void bool(boolean value) {
        mix(BOOL, value ? 1 : 0);
        alternate = DeterministicHash.value(alternate, value);
    }

    void verbatim(String text) {
        mix(12, text);
    }

    private void mixBulk(byte[] bytes, int offset, int length) {
        if (settled) {
            replied = DeterministicHash.mix(DeterministicHash.mix(replied, BULK), bytes, offset, length);
        } else {
            hash = DeterministicHash.mix(DeterministicHash.mix(hash, BULK), bytes, offset, length);
        }
    }

    void bulk(byte[] bytes, int offset, int length) {
        mixBulk(bytes, offset, length);
        alternate = DeterministicHash.mix(DeterministicHash.mix(alternate, 2), bytes, offset, length);
    }

    void text(String text, byte[] bytes) {
        mixBulk(bytes, 0, bytes.length);
        alternate = DeterministicHash.value(alternate, text);
    }

    private void mix(int kind, long value) {
        if (settled) {
            replied = DeterministicHash.mix(DeterministicHash.mix(replied, kind), value);
        } else {
            hash = DeterministicHash.mix(DeterministicHash.mix(hash, kind), value);
        }
    }

    private void mix(int kind, String text) {
        if (settled) {
            replied = DeterministicHash.mix(DeterministicHash.mix(replied, kind), text);
        } else {
            hash = DeterministicHash.mix(DeterministicHash.mix(hash, kind), text);
        }
    }
}

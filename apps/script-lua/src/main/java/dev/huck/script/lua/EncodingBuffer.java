package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects the bytes of a string that a library function creates, within the limit of the heap. */
final class EncodingBuffer {
    private final ScriptBudget budget;
    private byte[] bytes = new byte[256];
    private int length;

    EncodingBuffer(ScriptBudget budget) {
        this.budget = budget;
    }

    void clear() {
        length = 0;
    }

    void add(int value) {
        reserve(1);
        bytes[length++] = (byte) value;
    }

    void add(ByteBuffer source, int from, int to) {
        reserve(to - from);
        source.get(from, bytes, length, to - from);
        length += to - from;
    }

    void addAscii(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            bytes[length++] = (byte) text.charAt(i);
        }
    }

    /** Adds a byte, followed by the lowest bytes of a number in big-endian order. */
    void addTagged(int tag, long value, int size) {
        reserve(1 + size);
        bytes[length++] = (byte) tag;
        for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
    }

    private void reserve(int more) {
        long needed = (long) length + more;
        if (needed > bytes.length) {
            String excess = budget.excess(needed);
            if (excess != null) {
                budget.onLimit("ERR the string is " + excess);
                throw new LuaLibraryException("the string is " + excess);
            }
            long larger = needed + needed / 2;
            bytes = Arrays.copyOf(bytes, (int) (budget.excess(larger) == null ? larger : budget.maxHeapBytes()));
        }
    }

    /** Pushes the bytes as a Lua string. */
    void push(LuaStack stack) {
        budget.chargeBytes(length);
        if (!stack.push(bytes, 0, length)) {
            budget.wearOut();
            throw new LuaLibraryException("stack overflow");
        }
    }
}

package dev.huck.transport.redcon.resp;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes commands: RESP arrays of bulk strings, and inline commands. The result does not depend on how the stream is
 * divided into reads. The decoder accepts, ignores and rejects the same input as Redis, with the same errors.
 *
 * <p>Bytes are copied once, from the socket's buffer into an array that the commands share. Only a command that spans
 * several reads is copied again. Memory grows with the bytes that have arrived, not with the length that was announced.
 *
 * <p>Used by the connection's thread only. Must not be used after a {@link RespProtocolException}.
 */
public final class RespRequestDecoder {
    /** The longest line: an inline command, or the header of an array or of a bulk string. Redis's limit. */
    static final int MAX_LINE_BYTES = 64 << 10;

    /** The longest bulk string that Redis accepts. Longer strings get the same error as in Redis. */
    private static final int REDIS_MAX_BULK_BYTES = 512 << 20;

    /** The array of argument positions is preallocated for at most this many arguments, and grows as more arrive. */
    private static final int INITIAL_ARGUMENT_CAPACITY = 64;

    /** The limits for clients that have not logged in, as in Redis. */
    private static final int MAX_UNAUTHENTICATED_ARGUMENTS = 10;

    private static final int MAX_UNAUTHENTICATED_BULK_BYTES = 16 << 10;

    private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 8;
    private static final byte[] EMPTY = {};
    private static final int[] NO_BOUNDS = {};

    private final int maxArguments;
    private final int maxCommandBytes;
    private final long memoryBudgetBytes;

    /** Data before {@link #start} belongs to returned commands, and is never changed. */
    private byte[] buffer = EMPTY;

    private int start;
    private int position;
    private int end;

    /**
     * The position up to which the current line has been searched for its end. Avoids searching again when data arrives
     * in small pieces.
     */
    private int searched;

    /** Missing elements of the current array; 0 between commands. */
    private int missing;

    /** Length of the current bulk string; -1 before its header. */
    private int bulk = -1;

    private boolean unauthenticated;
    private boolean wasInline;
    private int[] bounds = NO_BOUNDS;
    private int filled;

    /** @param memoryBudgetBytes the memory for the partial commands of all clients, which the caller enforces */
    public RespRequestDecoder(int maxArguments, int maxCommandBytes, long memoryBudgetBytes) {
        this.maxArguments = maxArguments;
        this.maxCommandBytes = maxCommandBytes;
        this.memoryBudgetBytes = memoryBudgetBytes;
    }

    /**
     * Sets whether the limits for unauthenticated clients apply, which admit only short commands such as {@code AUTH}.
     */
    public void unauthenticated(boolean value) {
        unauthenticated = value;
    }

    /** Adds all readable bytes. */
    public void append(ByteBuf in) {
        int length = in.readableBytes();
        ensureCapacity(length);
        in.readBytes(buffer, end, length);
        end += length;
    }

    /**
     * Returns the next complete command.
     *
     * @return the command; null if more bytes are needed
     * @throws RespProtocolException if the bytes violate the protocol
     */
    @Nullable
    public Command next() throws RespProtocolException {
        while (position < end) {
            if (missing == 0 && buffer[position] != '*') {
                int newline = lineEnd('\n', "too big inline request");
                if (newline < 0) {
                    return null;
                }
                Command command = InlineCommandParser.split(buffer, position, withoutReturn(newline));
                advance(newline + 1);
                start = position;
                if (command != null) {
                    wasInline = true;
                    return command;
                }
            } else if (missing == 0 && !arrayHeader()) {
                return null;
            }
            if (missing > 0) {
                return elements() ? complete() : null;
            }
        }
        if (start == end) {
            clear(); // idle connections hold no memory
        }
        return null;
    }

    /** Whether the command that {@link #next} has returned last was a line of text, and not an array. */
    public boolean wasInline() {
        return wasInline;
    }

    /** Discards all data. */
    public void clear() {
        buffer = EMPTY;
        bounds = NO_BOUNDS;
        start = position = searched = end = filled = missing = 0;
        bulk = -1;
    }

    /** Removes and returns the raw bytes after the last returned command. */
    public byte[] takeRemaining() {
        byte[] rest = Arrays.copyOfRange(buffer, start, end);
        clear();
        return rest;
    }

    /**
     * Copies a short partial command into its own array, so that it does not retain the memory of the complete commands
     * before it. Call between reads.
     */
    public void trim() {
        if (hasPartialCommand() && start > end - start) {
            moveTo(copy(buffer, start, end, end - start));
        }
    }

    /** Whether a command has arrived partially. */
    public boolean hasPartialCommand() {
        return start < end;
    }

    /** Bytes of memory held by a partial command. */
    public int heldBytes() {
        return hasPartialCommand() ? (int) Math.min(Integer.MAX_VALUE, buffer.length + 4L * bounds.length) : 0;
    }

    /** The bytes of memory that the decoder would hold after appending this many more bytes. */
    public int heldBytesWith(int length) {
        return fits(length) ? heldBytes() : (int) Math.min(Integer.MAX_VALUE, capacity(length) + 4L * bounds.length);
    }

    private boolean fits(int length) {
        return hasPartialCommand() && length <= buffer.length - end;
    }

    /** Whether the next bytes need a new array that is too long to be allocated on an I/O thread. */
    public boolean needsLargeArray(int length) {
        return !fits(length) && capacity(length) > LargeMessageExecutor.LARGE_BYTES;
    }

    /**
     * Copies the partial command into a longer array, for {@link #moveTo}. May run on any thread, as long as this
     * decoder is not used meanwhile, except for {@link #clear}.
     */
    public Supplier<byte[]> copyWithCapacityFor(int length) {
        byte[] from = buffer;
        int first = start;
        int last = end;
        int capacity = capacity(length);
        return () -> copy(from, first, last, capacity);
    }

    private static byte[] copy(byte[] from, int first, int last, int capacity) {
        byte[] copy = new byte[capacity];
        System.arraycopy(from, first, copy, 0, last - first);
        return copy;
    }

    private void ensureCapacity(int length) {
        if (!fits(length)) {
            moveTo(copy(buffer, start, end, capacity(length)));
        }
    }

    /** Continues with a copy of the partial command. */
    public void moveTo(byte[] grown) {
        int kept = end - start;
        for (int i = 0; i < filled; i++) {
            bounds[i] -= start;
        }
        position -= start;
        searched = Math.max(0, searched - start);
        buffer = grown;
        end = kept;
        start = 0;
    }

    /**
     * Computes the new capacity. The array grows by a factor, so that a long command is copied only a few times, but
     * not beyond the command's end if that is known.
     */
    private int capacity(int length) {
        int kept = end - start;
        long announced = bulk >= 0 ? (long) position - start + bulk + 2 : kept;
        long limit = missing == 1 && bulk >= 0 ? announced : limitBeforeLastArgument(kept, announced);
        long grown = Math.min(LargeMessageExecutor.grownLength(kept), Math.min(limit, MAX_ARRAY_LENGTH));
        return Math.toIntExact(Math.max((long) kept + length, grown));
    }

    /**
     * Limits the array of a command whose length is still unknown. Unused capacity counts against the budget, so beyond a
     * quarter of the budget, the array grows only by a quarter, or to hold the current argument and some short ones.
     */
    private long limitBeforeLastArgument(long kept, long announced) {
        return Math.max(memoryBudgetBytes / 4, Math.max(kept + kept / 4, announced + MAX_LINE_BYTES));
    }

    /** Reads {@code *count}; returns false if it is incomplete. */
    private boolean arrayHeader() throws RespProtocolException {
        int line = lineEnd('\r', "too big mbulk count string");
        if (line < 0) {
            return false;
        }
        long count = number(line, "invalid multibulk length");
        if (count > Integer.MAX_VALUE) {
            throw new RespProtocolException("invalid multibulk length");
        }
        if (unauthenticated && count > MAX_UNAUTHENTICATED_ARGUMENTS) {
            throw new RespProtocolException("unauthenticated multibulk length");
        }
        if (count > maxArguments) {
            throw new RespProtocolException(
                    "invalid multibulk length: this node takes " + maxArguments + " arguments (--max-arguments)");
        }
        advance(line + 2);
        if (count > 0) {
            missing = (int) count;
            bounds = new int[2 * Math.min(missing, INITIAL_ARGUMENT_CAPACITY)];
            filled = 0;
        } else {
            start = position;
        }
        return true;
    }

    /** Reads bulk strings; returns false if they are incomplete. */
    private boolean elements() throws RespProtocolException {
        while (missing > 0) {
            if (bulk < 0 && !bulkHeader()) {
                return false;
            }
            if (end - position < bulk + 2L) {
                return false;
            }
            if (filled == bounds.length) {
                bounds = Arrays.copyOf(bounds, (int) Math.min(2L * filled, filled + 2L * missing));
            }
            bounds[filled++] = position;
            bounds[filled++] = position + bulk;
            advance(position + bulk + 2); // Like Redis, the decoder skips the line end without checking it.
            bulk = -1;
            missing--;
        }
        return true;
    }

    /** Reads {@code $length}; returns false if it is incomplete. */
    private boolean bulkHeader() throws RespProtocolException {
        int line = lineEnd('\r', "too big bulk count string");
        if (line < 0) {
            return false;
        }
        if (buffer[position] != '$') {
            throw new RespProtocolException("expected '$', got '" + (char) (buffer[position] & 0xff) + "'");
        }
        long length = number(line, "invalid bulk length");
        if (length < 0 || length > REDIS_MAX_BULK_BYTES) {
            throw new RespProtocolException("invalid bulk length");
        }
        if (unauthenticated && length > MAX_UNAUTHENTICATED_BULK_BYTES) {
            throw new RespProtocolException("unauthenticated bulk length");
        }
        // The limit applies to the whole command, because a limit per argument would allow many long arguments.
        if (length > maxCommandBytes - (position - start)) {
            throw new RespProtocolException(
                    "invalid bulk length: this node takes commands of " + maxCommandBytes + " bytes (--max-command)");
        }
        advance(line + 2);
        bulk = (int) length;
        return true;
    }

    /** Parses the number between the type and the end of the current line. */
    private long number(int line, String refusal) throws RespProtocolException {
        try {
            return Command.parseInteger(buffer, position + 1, line);
        } catch (CommandException e) {
            throw new RespProtocolException(refusal);
        }
    }

    private Command complete() {
        Command command = new Command(buffer, filled == bounds.length ? bounds : Arrays.copyOf(bounds, filled));
        start = position;
        filled = 0;
        wasInline = false;
        return command;
    }

    /** Returns where the current line ends; -1 if the line's terminator has not fully arrived. */
    private int lineEnd(char mark, String tooLong) throws RespProtocolException {
        int limit = Math.min(end, position + MAX_LINE_BYTES + 1);
        for (int i = Math.max(position, searched); i < limit; i++) {
            if (buffer[i] == mark) {
                searched = i;
                return mark == '\n' || i + 1 < end ? i : -1;
            }
        }
        if (end - position > MAX_LINE_BYTES) {
            throw new RespProtocolException(tooLong);
        }
        searched = limit;
        return -1;
    }

    private int withoutReturn(int newline) {
        return newline > position && buffer[newline - 1] == '\r' ? newline - 1 : newline;
    }

    private void advance(int to) {
        position = to;
        searched = to;
    }
}

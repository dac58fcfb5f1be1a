package dev.huck.harness;

import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Records one reply and converts it to a {@link Result}; the conversion fails if there is no complete reply, or more
 * than one.
 */
public final class RecordedReply implements Reply {
    private final List<Result> elements = new ArrayList<>();
    private final List<Integer> sizes = new ArrayList<>();
    private final List<String> resp2Tokens = new ArrayList<>();
    private final List<String> resp3Tokens = new ArrayList<>();

    public RecordedReply() {}

    /**
     * Returns the reply's elements in RESP2 notation: the type character and then the text, number or size; or "null".
     * Each byte is one character.
     */
    public List<String> resp2Tokens() {
        return resp2Tokens;
    }

    /** Returns the reply's elements in RESP3 notation. */
    public List<String> resp3Tokens() {
        return resp3Tokens;
    }

    private void addToken(String resp2, String resp3) {
        resp2Tokens.add(resp2);
        resp3Tokens.add(resp3);
    }

    private void addToken(String both) {
        addToken(both, both);
    }

    public static RecordedReply error(RuntimeException error) {
        RecordedReply reply = new RecordedReply();
        reply.error(String.valueOf(error.getMessage()));
        return reply;
    }

    /** Returns the recorded reply, which must be complete. */
    public Result result() {
        int[] at = {0};
        Result result = read(at);
        if (at[0] != elements.size()) {
            throw new AssertionError("more than one reply: " + elements);
        }
        return result;
    }

    private Result read(int[] at) {
        if (at[0] == elements.size()) {
            throw new AssertionError("an incomplete reply: " + elements);
        }
        int here = at[0]++;
        if (sizes.get(here) < 0) {
            return elements.get(here);
        }
        List<Result> inner = new ArrayList<>();
        for (int i = 0; i < sizes.get(here); i++) {
            inner.add(read(at));
        }
        return new Result.Array(inner);
    }

    private void add(Result element) {
        elements.add(element);
        sizes.add(-1);
    }

    @Override
    public void simple(String text) {
        addToken("+" + text);
        add(new Result.Simple(text));
    }

    @Override
    public void error(String message) {
        addToken("-" + message);
        add(new Result.Error(message));
    }

    @Override
    public void integer(long value) {
        addToken(":" + value);
        add(new Result.Int(value));
    }

    @Override
    public void bulk(byte[] bytes, int offset, int length) {
        addToken("$" + new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
        add(new Result.Bulk(Arrays.copyOfRange(bytes, offset, offset + length)));
    }

    @Override
    public void nil() {
        addToken("null");
        add(new Result.Nil());
    }

    @Override
    public void nilArray() {
        addToken("null array", "null");
        add(new Result.Nil());
    }

    @Override
    public void array(int size) {
        header(size, "*" + size);
    }

    @Override
    public void map(int size) {
        header(2 * size, "%" + size);
    }

    @Override
    public void set(int size) {
        header(size, "~" + size);
    }

    @Override
    public void pairs(int size) {
        header(2 * size, "*" + size);
    }

    @Override
    public void pair() {
        resp3Tokens.add("*2");
    }

    @Override
    public void entries(int size) {
        header(size, "%" + size);
    }

    @Override
    public void entry() {
        array(2);
        resp3Tokens.remove(resp3Tokens.size() - 1);
    }

    private void header(int size, String resp3) {
        addToken("*" + size, resp3);
        elements.add(new Result.Nil());
        sizes.add(size);
    }

    @Override
    public void decimal(double value) {
        add(new Result.Decimal(value));
    }

    @Override
    public void decimal(String number) {
        addToken("$" + number, "," + number);
        add(new Result.Bulk(number.getBytes(StandardCharsets.ISO_8859_1)));
    }

    @Override
    public void bool(boolean value) {
        resp2Tokens.add(value ? ":1" : ":0");
        add(new Result.Bool(value));
    }

    @Override
    public void verbatim(String text) {
        text(text);
    }
}

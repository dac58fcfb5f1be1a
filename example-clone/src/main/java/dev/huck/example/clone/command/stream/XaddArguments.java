package dev.huck.example.clone.command.stream;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code XADD}. */
final class XaddArguments {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record IdempotentId(byte[] producer, byte[] name) {}

    private final Command xadd;
    private final StreamTrimOptions trim = new StreamTrimOptions();
    private final int firstField;
    private boolean createsStream = true;
    /** The entry ID that the client requested; null if the whole ID is generated. */
    private @Nullable StreamId requestedId;

    private boolean generatesSequence;
    private @Nullable IdmpOption idmp;

    XaddArguments(Command xadd) {
        this.xadd = xadd;
        int at = 1;
        while (at < xadd.count()) {
            int next = trim.read(xadd, at);
            IdmpOption option = IdmpOption.of(xadd, at);
            if (next > at) {
                at = next;
            } else if (xadd.is(at, "nomkstream")) {
                createsStream = false;
                at++;
            } else if (option != null) {
                if (idmp != null) {
                    throw new CommandException("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
                }
                option.check();
                idmp = option;
                at = option.end();
            } else {
                readId(xadd.bytes(at));
                if (idmp != null && requestedId != null) {
                    throw new CommandException(
                            "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
                }
                break;
            }
        }
        trim.check();
        firstField = at + 1;
        int words = xadd.count() - firstField;
        if (words < 2 || words % 2 != 0) {
            throw CommandException.wrongNumberOfArguments(xadd);
        }
        if (StreamId.MIN.equals(requestedId) && !generatesSequence) {
            throw new CommandException("ERR The ID specified in XADD must be greater than 0-0");
        }
    }

    private void readId(byte[] text) {
        int last = text.length - 1;
        if (last == 0 && text[0] == '*') {
            return;
        }
        generatesSequence = last > 0 && text[last] == '*' && text[last - 1] == '-';
        byte[] id = text.clone();
        if (generatesSequence) {
            id[last] = '0';
        }
        requestedId = StreamId.parse(id);
    }

    boolean createsStream() {
        return createsStream;
    }

    /** Returns the arguments after the key with which a follower adds the same entry. */
    Stream<Object> exactArguments(StreamId id, Stream<Object> trimming) {
        return Stream.of(
                        trimming,
                        Stream.of(id.toString()),
                        IntStream.range(firstField, xadd.count()).mapToObj(xadd::bytes))
                .flatMap(some -> some);
    }

    /** Returns the producer and the idempotent ID of the entry; null if it has none. */
    @Nullable
    IdempotentId idempotentId() {
        return idmp == null ? null : new IdempotentId(idmp.producer(), idmp.idempotentId(firstField));
    }

    StreamTrimOptions trim() {
        return trim;
    }

    /**
     * Builds the entry to add, generating its ID if necessary.
     *
     * @param last the stream's last ID
     * @param now the current time in milliseconds
     */
    StreamEntry entry(StreamId last, long now) {
        if (last.equals(StreamId.MAX)) {
            throw new CommandException("ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        StreamId id = requestedId;
        if (id == null) {
            id = new StreamId(now, 0);
            id = id.isAfter(last) ? id : last.next();
        } else if (generatesSequence && id.millis() == last.millis()) {
            id = new StreamId(id.millis(), last.sequence() + 1);
        }
        if (!id.isAfter(last)) {
            throw new CommandException(
                    "ERR The ID specified in XADD is equal or smaller than the target stream top item");
        }
        List<byte[]> words = new ArrayList<>();
        for (int i = firstField; i < xadd.count(); i++) {
            words.add(xadd.bytes(i));
        }
        return new StreamEntry(id, words);
    }
}

package dev.huck.example.clone.command.stream;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.support.ReadOnlyMode;
import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbStream;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The internal command with which an import adds the next {@linkplain RdbStream piece} to a stream whose first piece it has restored. */
public final class StreamPieceCommand {
    public static final String NAME = "import-stream-piece";

    private final Database database;
    private final StreamCommands streams;

    StreamPieceCommand(Database database, StreamCommands streams) {
        this.database = database;
        this.streams = streams;
    }

    void declare(CommandTable.Builder table) {
        table.group("stream", "@stream");
        table.write(
                NAME,
                arity(2),
                this::addPiece,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("internal", "denyoom")
                        .help("Continues a stream in an import; not for clients.", "key", "serialized-value"));
    }

    private void addPiece(WriteContext context, Command command, Reply reply) {
        if (!(context instanceof ReadOnlyMode.ImportContext)) {
            throw new CommandException("ERR this command is only for the steps of an import");
        }
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        if (old == null) {
            throw StreamCommands.noSuchKey();
        }
        StreamValue stream = streams.of(old);
        List<RdbStream> pieces = read(command.bytes(1), stream.lastId());
        try (StreamEffects effects = StreamEffects.of(context, database.effects(), key)) {
            for (RdbStream piece : pieces) {
                if (effects.isRecording()) {
                    describeEntries(piece, effects);
                }
                RdbStreamConverter.add(piece, stream, true, effects);
            }
        }
        streams.store(context, key, old, stream);
        database.notifications().skipDerivedEvents();
        if (database.effects().isRecording() && !pieces.stream().allMatch(piece -> isDescribed(piece, stream))) {
            database.effects().abandon();
        }
        reply.ok();
    }

    /** Reads and checks the whole payload before the stream changes. */
    private List<RdbStream> read(byte[] payload, StreamId last) {
        DumpPayload.checkIntact(payload, false);
        List<RdbStream> pieces = new ArrayList<>();
        try {
            DumpPayload.readStream(payload, database.memoryGuard().maxStringBytes(), pieces::add);
        } catch (IOException e) {
            throw new CommandException("ERR the piece of the stream can't be read: " + e.getMessage());
        }
        RdbStream first = pieces.get(0);
        if (last.isAfter(RdbStreamConverter.id(first.last()))
                || first.entries()
                        .anyMatch(entry -> !RdbStreamConverter.id(entry.id()).isAfter(last))) {
            throw new CommandException("ERR the piece does not continue the stream");
        }
        return pieces;
    }

    private static void describeEntries(RdbStream piece, StreamEffects effects) {
        piece.entries()
                .forEach(entry -> effects.describe(
                        "XADD",
                        Stream.concat(
                                Stream.of(RdbStreamConverter.id(entry.id()).toString()), entry.words().stream())));
        StreamId last = RdbStreamConverter.id(piece.last());
        StreamId deleted = RdbStreamConverter.id(piece.maxDeleted());
        effects.describe(
                "XSETID",
                Stream.of(
                        last.toString(),
                        "ENTRIESADDED",
                        piece.added(),
                        "MAXDELETEDID",
                        (deleted.isAfter(last) ? last : deleted).toString()));
    }

    /** Followers need a new dump for the state of Redis 8, and because no command makes a deleted entry pending. */
    private static boolean isDescribed(RdbStream piece, StreamValue stream) {
        return piece.idmp() == null
                && !piece.groups()
                        .anyMatch(group -> group.released().size() > 0
                                || group.pending()
                                        .anyMatch(each -> !stream.contains(RdbStreamConverter.id(each.id()))));
    }
}

package dev.huck.example.clone.migrate;

import dev.huck.example.clone.migrate.MigrationBatchQueue.DatabaseCommand;
import dev.huck.example.clone.migrate.RdbToCommands.CommandSink;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Reads the commands of append-only files (AOF), and converts them into commands that the cluster accepts. */
final class AofToCommands {
    private static final String REPAIR = "copy it again, or drop its end with redis-check-aof --fix";

    private final boolean hasRedis8;
    private final CommandSink sink;
    private final AtomicLong commands = new AtomicLong();

    /** @param hasRedis8 see {@link RedisImportStatus#hasRedis8} */
    AofToCommands(boolean hasRedis8, CommandSink sink) {
        this.hasRedis8 = hasRedis8;
        this.sink = sink;
    }

    /** Returns the number of commands read so far, without those that only select or group. Thread-safe. */
    long commands() {
        return commands.get();
    }

    /** Reads one file's commands up to its end. Unlike Redis, this method refuses a file that is cut off. */
    void read(InputStream in) throws IOException {
        int database = 0;
        boolean inTransaction = false;
        try {
            for (int first = in.read(); first >= 0; first = in.read()) {
                if (first == '#') {
                    skipAnnotation(in);
                    continue;
                }
                expect('*', first);
                Command command = command(in);
                switch (command.name()) {
                    case "multi" -> inTransaction = true;
                    case "exec" -> inTransaction = false;
                    case "select" -> database = RdbFile.database(command.integer(0));
                    default -> {
                        for (Command same : RedisReplicationCommandTranslator.of(command, hasRedis8)) {
                            sink.take(new DatabaseCommand(database, same));
                        }
                        commands.incrementAndGet();
                    }
                }
            }
        } catch (EOFException e) {
            throw new IOException("the file is cut off within a command: " + REPAIR, e);
        } catch (CommandException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw notACommand();
        }
        if (inTransaction) {
            throw new IOException("the file is cut off within a transaction: " + REPAIR);
        }
    }

    /** Skips a line such as the timestamp that {@code aof-timestamp-enabled} adds. */
    private static void skipAnnotation(InputStream in) throws IOException {
        int one;
        do {
            one = next(in);
        } while (one != '\n');
    }

    private Command command(InputStream in) throws IOException {
        List<byte[]> words = new ArrayList<>();
        for (int left = length(in); left > 0; left--) {
            expect('$', next(in));
            words.add(in.readNBytes(length(in)));
            expect('\r', next(in));
            expect('\n', next(in));
        }
        return Command.of(
                new String(words.get(0), StandardCharsets.UTF_8),
                words.subList(1, words.size()).toArray());
    }

    private int length(InputStream in) throws IOException {
        long length = 0;
        for (int digit = next(in); digit != '\r'; digit = next(in)) {
            length = 10 * length + (digit - '0');
            if (digit < '0' || digit > '9' || length > Integer.MAX_VALUE) {
                throw notACommand();
            }
        }
        expect('\n', next(in));
        return (int) length;
    }

    private static int next(InputStream in) throws IOException {
        int one = in.read();
        if (one < 0) {
            throw new EOFException();
        }
        return one;
    }

    private void expect(char expected, int found) throws RdbException {
        if (found != expected) {
            throw notACommand();
        }
    }

    private RdbException notACommand() {
        return RdbException.damaged("bytes that are no command follow "
                + (commands() == 0 ? "its beginning" : MigrationProgressPrinter.count(commands(), "command"))
                + "; check it with redis-check-aof");
    }
}

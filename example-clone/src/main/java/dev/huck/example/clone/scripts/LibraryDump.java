package dev.huck.example.clone.scripts;

import dev.huck.example.clone.rdb.Payload;
import dev.huck.example.clone.rdb.RdbInput;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.raft.api.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The format of {@code FUNCTION DUMP} in Redis: a {@link Payload} that holds an opcode and the source code for each
 * library.
 */
final class LibraryDump {
    private LibraryDump() {}

    static byte[] write(Collection<Library> libraries) {
        return Payload.of(out -> libraries.forEach(library -> {
            out.next(RdbType.LIBRARY);
            out.string(library.source());
        }));
    }

    /** Returns the source code of each library in a dump. */
    static List<byte[]> read(byte[] dump, long mostBytes) {
        Payload.checkIntact(dump);
        RdbInput in = Payload.content(dump, mostBytes);
        List<byte[]> sources = new ArrayList<>();
        try {
            while (in.position() < Payload.length(dump)) {
                if (in.next() != RdbType.LIBRARY) {
                    throw new CommandException("ERR given type is not a function");
                }
                sources.add(in.counted(in.string()));
            }
        } catch (IOException e) {
            throw new CommandException("ERR Failed loading library data");
        }
        return sources;
    }
}

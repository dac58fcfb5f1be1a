package dev.huck.example.clone.command.script;

import dev.huck.example.clone.rdb.DumpPayload;
import dev.huck.example.clone.rdb.RdbInput;
import dev.huck.example.clone.rdb.RdbType;
import dev.huck.raft.api.CommandException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The format of {@code FUNCTION DUMP} in Redis: a {@link DumpPayload} that holds an opcode and the source code for each
 * library.
 */
final class FunctionDumpFormat {
    private FunctionDumpFormat() {}

    static byte[] write(Collection<FunctionLibrary> libraries) {
        return DumpPayload.of(out -> libraries.forEach(library -> {
            out.writeByte(RdbType.LIBRARY);
            out.string(library.source());
        }));
    }

    /** Returns the source code of each library in a dump. */
    static List<byte[]> read(byte[] dump, long maxBytes, boolean acceptsRedis810) {
        DumpPayload.checkIntact(dump, acceptsRedis810);
        RdbInput in = DumpPayload.content(dump, maxBytes);
        List<byte[]> sources = new ArrayList<>();
        try {
            while (in.position() < DumpPayload.length(dump)) {
                if (in.readByte() != RdbType.LIBRARY) {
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

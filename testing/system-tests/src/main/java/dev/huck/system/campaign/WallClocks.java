package dev.huck.system.campaign;

import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Gives each node a wall clock that can be set, with a small preloaded library. libfaketime would notice a change only
 * seconds later, and makes every reading of a clock twenty times slower.
 */
final class WallClocks {
    private final Path library;
    private final Map<String, MappedByteBuffer> offsets = new HashMap<>(); // by address

    /** Compiles the library into the folder, with {@code cc}. */
    WallClocks(Path folder) throws IOException, InterruptedException {
        library = Files.createDirectories(folder).resolve("wall-clock.so");
        try (InputStream source = WallClocks.class.getResourceAsStream("wall-clock.c")) {
            Files.copy(source, folder.resolve("wall-clock.c"));
        }
        ProgramResult result = ProgramResult.of(
                folder, List.of("cc", "-shared", "-fPIC", "-O1", "-o", library.toString(), "wall-clock.c", "-ldl"));
        if (result.code() != 0) {
            throw new IOException("cc failed: " + result.err());
        }
    }

    /** Returns the same location, at which a node starts with a clock of its own. */
    NodeLocation attachTo(NodeLocation place) throws IOException {
        Path file = Files.write(library.resolveSibling("offset-" + offsets.size()), new byte[Long.BYTES]);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer offset = channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
            offset.order(ByteOrder.nativeOrder());
            offsets.put(place.host() + ":" + place.port(), offset);
        }
        List<String> prefix = new ArrayList<>(place.commandPrefix());
        prefix.addAll(List.of("env", "LD_PRELOAD=" + library, "WALL_CLOCK_OFFSET=" + file));
        return new NodeLocation(place.host(), place.port(), prefix);
    }

    /** Puts a node's clock this many seconds ahead of the true time, at once and also for later starts. */
    void set(NodeProcess node, long seconds) {
        offsets.get(node.address()).putLong(0, seconds);
    }
}

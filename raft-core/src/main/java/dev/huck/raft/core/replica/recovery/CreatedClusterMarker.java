package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.HuckException;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.storage.FileReads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The file {@code node.created}, which says that a node has created its cluster only because its directory was empty. The file is empty
 * until another cluster calls a member at the node's address. From then on it names the caller, and the node does not start. An operator
 * who wants the new cluster deletes the file.
 */
public final class CreatedClusterMarker {
    private static final String NAME = "node.created";

    private CreatedClusterMarker() {}

    static void create(Disk disk) throws IOException {
        write(disk, "");
    }

    /** Durably records the caller, and returns true, unless an operator has chosen this node's cluster. */
    public static boolean recordCaller(Disk disk, String caller) throws IOException {
        boolean exists = disk.list("").contains(NAME);
        if (exists) {
            write(disk, caller + "\n");
        }
        return exists;
    }

    private static void write(Disk disk, String text) throws IOException {
        disk.replace(NAME, NAME + ".tmp", text.getBytes(StandardCharsets.UTF_8));
    }

    /** @throws HuckException.StartFailed if another cluster has called */
    static void requireNoCaller(Disk disk, Path directory) throws IOException {
        byte[] caller = FileReads.readIfPresent(disk, NAME);
        if (caller.length > 0) {
            throw refusal(new String(caller, StandardCharsets.UTF_8).strip(), directory, false);
        }
    }

    /** Deletes the file, because the node gives up its cluster, or an operator has chosen that cluster. */
    public static void delete(Disk disk) throws IOException {
        disk.delete(NAME);
        disk.forceFolder("");
    }

    /** Returns the error with which a node stops, and with which it refuses to start. */
    public static HuckException refusal(String caller, Path directory, boolean isUnused) {
        String rejoin = "start this node with --join " + caller + " --readmit";
        return new HuckException.StartFailed(
                "ERR the node at " + caller
                        + " calls a member of its cluster at this address, but this node was started"
                        + " with an empty directory and would be a second cluster. If the member's directory still"
                        + " exists, start with that (--dir). If it is lost, "
                        + (isUnused
                                ? rejoin + ". To create a new cluster, use an empty directory and another address"
                                : "move this directory away (it has writes that the other cluster lacks), and " + rejoin
                                        + ". To keep this node's own cluster instead, delete "
                                        + directory.resolve(NAME)),
                null);
    }
}

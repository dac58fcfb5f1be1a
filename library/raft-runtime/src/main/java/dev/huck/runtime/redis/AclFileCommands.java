package dev.huck.runtime.redis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.storage.FileReads;
import dev.huck.runtime.user.AclFileFormat;
import dev.huck.runtime.user.AclRuleException;
import dev.huck.runtime.user.AclUserTable;
import dev.huck.runtime.user.KnownCommandNames;
import dev.huck.runtime.user.Latin1Strings;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code ACL SAVE} and {@code ACL LOAD}, which use the file {@code users.acl} in the node's directory. The cluster does
 * not need the file, as users are stored in the log and in snapshots. The file lets an operator read and edit the
 * users, and copy them to another cluster.
 */
public final class AclFileCommands {
    private static final String FILE_NAME = "users.acl";
    private static final String TEMP_FILE_NAME = "users.acl.new";
    private static final int MAX_FILE_BYTES = 64 << 20;

    private final NodeEnvironment environment;
    /** The thread for file access, created by the first command that needs it. */
    private @Nullable EventThread fileThread;

    public AclFileCommands(NodeEnvironment environment) {
        this.environment = environment;
    }

    private synchronized EventThread fileThread() {
        if (fileThread == null) {
            fileThread = environment.newThread("users");
        }
        return fileThread;
    }

    @FunctionalInterface
    private interface AclFileTask<T> {
        T run() throws IOException, AclRuleException;
    }

    private <T> CompletionStage<T> runAsync(AclFileTask<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        fileThread().execute(() -> {
            try {
                answer.complete(work.run());
            } catch (IOException e) {
                answer.completeExceptionally(new HuckException.Rejected("ERR " + IoErrors.describe(e)));
            } catch (AclRuleException e) {
                answer.completeExceptionally(new HuckException.Rejected("ERR " + e.getMessage()));
            }
        });
        return answer;
    }

    void save(GroupChannel client, Command command) {
        client.answerLater(
                () -> {
                    AclUserTable all =
                            new AclUserTable(client.context().authenticator().users());
                    return runAsync(() -> {
                        environment
                                .disk()
                                .replace(FILE_NAME, TEMP_FILE_NAME, Latin1Strings.bytes(AclFileFormat.write(all)));
                        return (Consumer<Reply>) Reply::ok;
                    });
                },
                command);
    }

    void load(GroupChannel client, Command command, KnownCommandNames known) {
        client.answerLater(
                () -> runAsync(() -> AclFileFormat.read(FILE_NAME, Latin1Strings.of(read()), known))
                        // A file that does not mention the user "default" must not remove that user's password.
                        .thenApply(table -> table.withDefaultUserOf(
                                client.context().authenticator().table()))
                        .thenCompose(table -> AclCommands.writeUsers(client, InternalLogCommands.loadUsers(table))),
                command);
    }

    private byte[] read() throws IOException {
        Disk disk = environment.disk();
        if (!disk.list("").contains(FILE_NAME)) {
            throw new IOException("there is no file " + FILE_NAME + " in this node's directory; ACL SAVE writes one");
        }
        try (Disk.File file = disk.open(FILE_NAME)) {
            if (file.length() > MAX_FILE_BYTES) {
                throw new IOException(FILE_NAME + " is longer than " + (MAX_FILE_BYTES >> 20) + " MiB");
            }
            byte[] bytes = new byte[(int) file.length()];
            if (!FileReads.readFully(file, 0, bytes, 0, bytes.length)) {
                throw new IOException(FILE_NAME + " became shorter while it was read");
            }
            return bytes;
        }
    }
}

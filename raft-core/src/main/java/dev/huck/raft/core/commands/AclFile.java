package dev.huck.raft.core.commands;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.env.Environment;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.FileTrouble;
import dev.huck.raft.core.machine.EngineCommands;
import dev.huck.raft.core.service.ClientCommands;
import dev.huck.raft.core.users.RuleException;
import dev.huck.raft.core.users.UserTable;
import dev.huck.raft.core.users.UsersFile;
import dev.huck.raft.core.users.Vocabulary;
import dev.huck.raft.core.users.Words;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code ACL SAVE} and {@code ACL LOAD}, which use the file {@code users.acl} in the node's directory. The cluster does
 * not need the file, as users are stored in the log and in snapshots. It lets an operator read and edit the users, and
 * copy them to another cluster.
 */
final class AclFile {
    private static final String NAME = "users.acl";
    private static final String NEW = "users.acl.new";
    private static final int LONGEST = 64 << 20;

    private final Environment environment;
    /** The thread for file access, created by the first command that needs it. */
    private @Nullable Stage files;

    AclFile(Environment environment) {
        this.environment = environment;
    }

    private synchronized Stage files() {
        if (files == null) {
            files = environment.stage("users");
        }
        return files;
    }

    @FunctionalInterface
    private interface Work<T> {
        T run() throws IOException, RuleException;
    }

    private <T> CompletionStage<T> later(Work<T> work) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        files().execute(() -> {
            try {
                answer.complete(work.run());
            } catch (IOException e) {
                answer.completeExceptionally(new HuckException.Rejected("ERR " + FileTrouble.describe(e)));
            } catch (RuleException e) {
                answer.completeExceptionally(new HuckException.Rejected("ERR " + e.getMessage()));
            }
        });
        return answer;
    }

    void save(ClientCommands client, Command command) {
        client.answerLater(
                () -> {
                    UserTable all = new UserTable(client.context().door().users());
                    return later(() -> {
                        write(Words.bytes(UsersFile.write(all)));
                        return (Consumer<Reply>) Reply::ok;
                    });
                },
                command);
    }

    private void write(byte[] bytes) throws IOException {
        Disk disk = environment.disk();
        try (Disk.File file = disk.open(NEW)) {
            file.truncate(0);
            file.write(0, bytes, 0, bytes.length);
            file.force();
        }
        disk.rename(NEW, NAME);
        disk.forceFolder("");
    }

    void load(ClientCommands client, Command command, Vocabulary known) {
        AclCommands.refuseOldMembers(client);
        client.answerLater(
                () -> later(() -> UsersFile.read(NAME, Words.of(read()), known))
                        .thenCompose(table -> client.machines().write(EngineCommands.loadUsers(table)))
                        .thenApply(result -> reply -> {
                            if (result instanceof Result.Error error) {
                                reply.error(error.message());
                            } else {
                                reply.ok();
                            }
                        }),
                command);
    }

    private byte[] read() throws IOException {
        Disk disk = environment.disk();
        if (!disk.list("").contains(NAME)) {
            throw new IOException("there is no file " + NAME + " in this node's directory; ACL SAVE writes one");
        }
        try (Disk.File file = disk.open(NAME)) {
            if (file.length() > LONGEST) {
                throw new IOException(NAME + " is longer than " + (LONGEST >> 20) + " MiB");
            }
            byte[] bytes = new byte[(int) file.length()];
            int at = 0;
            while (at < bytes.length) {
                int read = file.read(at, bytes, at, bytes.length - at);
                if (read <= 0) {
                    throw new IOException(NAME + " became shorter while it was read");
                }
                at += read;
            }
            return bytes;
        }
    }
}

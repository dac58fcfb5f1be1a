package dev.huck.runtime.shard;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.CommandTips.TransactionRole;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.group.routing.GroupRoute;
import dev.huck.runtime.group.routing.RoutedCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client's transaction in a cluster with shards. The shard is not known before the first key, so the default group's channel
 * checks and acknowledges the queued commands, and {@code EXEC} sends them all to the shard. A transaction of
 * commands such as {@code PUBLISH} and {@code PING} runs in the default group, where the subscribers are.
 */
final class ShardedTransaction {
    /** The commands since {@code MULTI}. */
    private static final class QueuedCommands {
        final List<Command> commands = new ArrayList<>();
        int slot = CommandSlots.NONE;
        boolean isAborted;

        /** Whether a command is the state machine's, and not the node's. */
        boolean needsShard;
    }

    private final ShardRoutes routes;
    private final ScriptSupplier scripts;
    private @Nullable QueuedCommands queued;
    private int watchedSlot = CommandSlots.NONE;
    private @Nullable GroupRoute watched;

    /** Whether a {@code WATCH} has failed, so that {@code EXEC} must do nothing. */
    private boolean hasWatchFailed;

    ShardedTransaction(ShardRoutes routes, ScriptSupplier scripts) {
        this.scripts = scripts;
        this.routes = routes;
    }

    boolean isOpen() {
        return queued != null;
    }

    void multi(RoutedCommand request) {
        queued = new QueuedCommands();
        routes.home.add(request);
    }

    /** @param slot the slot of the keys, which is valid for this node */
    void watch(RoutedCommand request, int slot) {
        watchedSlot = CommandSlots.join(watchedSlot, slot);
        if (watchedSlot == CommandSlots.SEVERAL) {
            request.fail(HashSlot.CROSS_SLOT_ERROR);
            return;
        }
        GroupRoute route = routes.routeOf(slot);
        watched = route;
        routes.inOrder(
                route,
                () -> routes.send(route, request.answering(reply -> {
                    hasWatchFailed |= route.equals(watched) && reply.errorMessage() != null;
                    request.answer(reply);
                })));
    }

    /** Forgets the queued commands and the watched keys. The default group's channel is told separately. */
    void discard(RoutedCommand request) {
        if (watched != null) {
            routes.sendUnseen(watched, request, commandFor(TransactionRole.UNWATCH));
        }
        clear();
    }

    private Command commandFor(TransactionRole role) {
        CommandTable table = routes.context.home().machine().commands();
        return Command.of(Objects.requireNonNull(table.nameWithTips(tips -> tips.transaction() == role)));
    }

    private void clear() {
        queued = null;
        watched = null;
        watchedSlot = CommandSlots.NONE;
        hasWatchFailed = false;
    }

    /** Refuses a command instead of queueing it, which aborts the transaction. */
    void refuse(RoutedCommand request, String error) {
        Objects.requireNonNull(queued).isAborted = true;
        request.fail(error);
    }

    void queue(RoutedCommand request, Command command, int slot) {
        QueuedCommands transaction = Objects.requireNonNull(queued);
        transaction.slot = CommandSlots.join(transaction.slot, slot);
        transaction.needsShard |=
                Objects.requireNonNull(request.resolved()).lookup().spec() == null;
        ByteBuffer copy = ByteBuffer.allocate(command.encodedLength());
        command.encode(copy);
        routes.home.add(request.answering(reply -> {
            transaction.isAborted |= reply.errorMessage() != null;
            if (transaction.isAborted) {
                transaction.commands.clear();
            } else {
                transaction.commands.add(Command.decode(copy.flip()));
            }
            request.answer(reply);
        }));
    }

    /** Waits until the default group's channel has checked all queued commands. */
    void exec(RoutedCommand request) {
        QueuedCommands transaction = Objects.requireNonNull(queued);
        if (!transaction.needsShard && !transaction.isAborted && watchedSlot == CommandSlots.NONE) {
            clear();
            routes.afterEarlierCommands(() -> routes.home.add(request)); // As for a plain PUBLISH.
            return;
        }
        routes.context.home().calls().monitor(Objects.requireNonNull(request.resolved()), 0);
        request.setResolved(null);
        routes.gate.close();
        routes.home.add(request.operating(
                handler -> handler.caller().attach(null),
                ended -> routes.gate.open(() ->
                        routes.inOrder(null, () -> run(transaction, request.waitingSince(routes.context.now()))))));
    }

    private void run(QueuedCommands transaction, RoutedCommand exec) {
        int slot = CommandSlots.join(transaction.slot, watchedSlot);
        if (transaction.isAborted || slot == CommandSlots.SEVERAL) {
            exec.fail(
                    transaction.isAborted
                            ? "EXECABORT Transaction discarded because of previous errors."
                            : HashSlot.CROSS_SLOT_ERROR);
            discard(exec);
        } else if (hasWatchFailed) {
            exec.answer(Reply::nilArray);
            discard(exec);
        } else {
            int shard = routes.shardOf(slot);
            transaction.commands.forEach(command -> scripts.supply(scripts.scriptsOf(command), shard, exec));
            GroupRoute route = routes.route(shard);
            routes.send(route, exec.part(commandFor(TransactionRole.BEGIN), ignored -> {}));
            transaction.commands.forEach(command -> routes.send(route, exec.part(command, ignored -> {})));
            routes.send(route, exec);
            clear();
        }
    }
}

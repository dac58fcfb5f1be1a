package dev.huck.runtime.shard;

import dev.huck.common.HashSlot;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Result;
import dev.huck.runtime.group.routing.RoutedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One call of a command with {@code request_policy:cursor} in a cluster with shards. The shards are scanned one after the other; the lowest bits of the cursor
 * name the shard. The call continues in the next shard while it has too few keys, and later commands wait meanwhile.
 */
final class ShardScan {
    private static final int DEFAULT_COUNT = 10;

    private final ShardRoutes routes;
    private final RoutedCommand request;
    private final Command command;
    private final List<Integer> shards;
    private final List<Result> keys = new ArrayList<>();
    private long count = DEFAULT_COUNT;

    /** @param command has valid arguments */
    ShardScan(ShardRoutes routes, RoutedCommand request, Command command) {
        this.routes = routes;
        this.request = request;
        this.command = command;
        this.shards = routes.covered();
    }

    void start() {
        long cursor;
        try {
            String text = command.string(0).replaceFirst("^-", "");
            cursor = text.isEmpty() ? 0 : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw new CommandException("ERR invalid cursor");
        }
        for (int i = 1; i + 1 < command.count(); i += 2) {
            count = command.is(i, "count") ? command.integer(i + 1) : count;
        }
        long mask = HashSlot.cursorMask(routes.count());
        int shard = (int) (cursor & mask);
        routes.gate.close();
        scan(next(shard), shards.contains(shard) ? cursor & ~mask : 0);
    }

    /** Returns the first covered shard from the given one on; -1 if there is none. */
    private int next(int from) {
        return shards.stream().filter(shard -> shard >= from).findFirst().orElse(-1);
    }

    private void scan(int shard, long cursor) {
        if (shard < 0) {
            finish(0);
            return;
        }
        Object[] arguments =
                IntStream.range(0, command.count()).mapToObj(command::bytes).toArray();
        arguments[0] = Long.toUnsignedString(cursor);
        routes.gather(request, List.of(routes.route(shard)), part -> Command.of(command.name(), arguments), replies -> {
            if (!(replies.get(0).decode() instanceof Result.Array page)) {
                request.answer(replies.get(0));
                routes.gate.open();
                return;
            }
            keys.addAll(MultiShardCommand.elements(page.elements().get(1)));
            long inner = Long.parseUnsignedLong(page.elements().get(0).asString());
            int following = next(shard + 1);
            if (inner != 0) {
                finish(inner | shard);
            } else if (following >= 0 && keys.size() >= count) {
                finish(following);
            } else {
                scan(following, 0);
            }
        });
    }

    private void finish(long cursor) {
        request.answer(reply -> {
            reply.array(2);
            reply.text(Long.toUnsignedString(cursor));
            MultiShardCommand.write(new Result.Array(keys), reply);
        });
        routes.gate.open();
    }
}

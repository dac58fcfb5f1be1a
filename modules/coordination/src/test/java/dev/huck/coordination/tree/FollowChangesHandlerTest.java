package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.coordination.feature.LeaderLossMonitor;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.MessageListener;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.spi.ByteConnection;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class FollowChangesHandlerTest {
    /** Otherwise the handler would read from the first change on, and send all changes to its client again. */
    @Test
    void notificationBeforeStartPositionIsKnownTriggersNoRead() {
        List<String> sent = new ArrayList<>();
        Client client = fake(Client.class, (send, arguments) -> {
            if (send.equals("close")) {
                return null;
            }
            sent.add(((Command) arguments[1]).name());
            return new CompletableFuture<>();
        });
        Node node = fake(Node.class, (method, arguments) -> {
            if (method.equals("client")) {
                return client;
            }
            ((MessageListener) arguments[1]).received(new byte[0]);
            return (Runnable) () -> {};
        });
        ByteConnection writable = fake(ByteConnection.class, (method, none) -> method.equals("node") ? node : true);

        FollowChangesHandler.of(Caller.NONE, Command.of("follow", "/", "after", 850), writable, new LeaderLossMonitor())
                .closed();

        assertEquals(List.of("key"), sent);
    }

    private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> methods.apply(method.getName(), arguments)));
    }
}

package dev.huck.engine.ratis;

import dev.huck.raft.api.Client;
import dev.huck.raft.core.env.Stage;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** The leader looks after nodes that are or were away, several times a second. It waits for answers, so it has a stage of its own. */
final class Absences {
    private static final long LOOK_NANOS = 200_000_000L;

    private final Stage stage;
    private final RatisServer ratis;
    private final Supplier<Client> clients;
    private final Runnable emptyEntry;
    /** The members that have answered in this term, and so may have commands that wait. */
    private final Set<MemberName> heard = new HashSet<>();

    private long term;
    private boolean seemedForgotten;

    Absences(Stage stage, RatisServer ratis, Supplier<Client> clients, Runnable emptyEntry) {
        this.stage = stage;
        this.ratis = ratis;
        this.clients = clients;
        this.emptyEntry = emptyEntry;
    }

    /** Goes on until the stage is closed. */
    void watch() {
        try {
            look();
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger("dev.huck.raft").debug("can't end the term yet", e);
        }
        stage.schedule(LOOK_NANOS, this::watch);
    }

    private void look() throws IOException {
        long before = term;
        term = ratis.term();
        List<MemberName> members = ratis.members().stream()
                .map(peer -> MemberName.of(peer.getId()))
                .toList();
        Map<MemberName, Boolean> followers = ratis.followers();
        List<MemberName> answering =
                followers.keySet().stream().filter(followers::get).toList();
        heard.addAll(answering);
        if (!members.containsAll(answering)) {
            // Ratis only sees that a joining node has caught up when that takes an entry. In a second attempt it has
            // them all.
            emptyEntry.run();
        }
        // When an attempt to join fails, Ratis also stops sending to the learners that joined in this term, until the
        // next one. It can look like that once while roles or members change.
        boolean seems =
                ratis.leads() && members.stream().filter(followers::containsKey).count() < members.size() - 1;
        boolean isOneForgotten = seems && seemedForgotten;
        seemedForgotten = seems;
        // Commands that wait may be those of a silent member, and would take something for nobody. A new term ends
        // them all, and nodes that are still there send theirs again.
        if (term == before && ratis.leads() && (isOneForgotten || (!answering.containsAll(heard) && othersWait()))) {
            ratis.handOver();
        } else {
            heard.retainAll(answering);
        }
    }

    private boolean othersWait() {
        try (Client client = clients.get()) {
            String info = client.send("INFO", "clients", "raft")
                    .toCompletableFuture()
                    .join()
                    .asString();
            return figure(info, "raft_waiting_commands") > figure(info, "blocked_clients");
        }
    }

    private static long figure(String info, String name) {
        return Long.parseLong(info.replaceAll("(?s).*\n" + name + ":(\\d+).*", "$1"));
    }
}

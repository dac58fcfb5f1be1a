package dev.huck.guide;

import dev.huck.json.Machines;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import dev.huck.server.HuckServer;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;

/** Letters that wait until the leader has passed them to a mail server. */
public interface Outbox {
    record Letter(long id, String text) {}

    @Write
    long submit(String text);

    @Read
    Optional<Letter> oldest();

    @Write
    void markSent(long id);

    /** Another system, which ignores repeated ids, and refuses a term below the highest term that it has seen. */
    interface MailServer {
        void send(Letter letter, long term) throws IOException;
    }

    final class Letters implements Outbox {
        private final TreeMap<Long, String> unsent = new TreeMap<>();
        private long lastId;

        @Override
        public long submit(String text) {
            unsent.put(++lastId, text);
            return lastId;
        }

        @Override
        public Optional<Letter> oldest() {
            return Optional.ofNullable(unsent.firstEntry()).map(first -> new Letter(first.getKey(), first.getValue()));
        }

        @Override
        public void markSent(long id) {
            unsent.remove(id);
        }
    }

    static Machine machine() {
        return Machines.of(Outbox.class, new Letters());
    }

    static LeaderTask sender(MailServer mail) {
        return (client, term) -> {
            Outbox outbox = client.as(Outbox.class);
            while (true) {
                Optional<Letter> letter = outbox.oldest();
                if (letter.isPresent()) {
                    mail.send(letter.get(), term);
                    outbox.markSent(letter.get().id());
                } else {
                    Thread.sleep(100);
                }
            }
        };
    }

    static void serve(MailServer mail, String[] arguments) {
        HuckServer.of("outbox", Outbox::machine).whileLeader(sender(mail)).run(arguments);
    }
}

package dev.huck.guide;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.FeedEvent;
import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Write;
import dev.huck.server.HuckServer;
import java.io.IOException;

/** Accepts letters, which the leader sends. */
@Emits(Outbox.Letter.class)
public interface Outbox {
    record Letter(long id, String text) {}

    @Write
    long submit(String text);

    /** Another system, which ignores repeated keys, and refuses a term below the highest term that it has seen. */
    interface MailServer {
        void send(Letter letter, long key, long term) throws IOException;
    }

    final class Letters implements Outbox {
        private long submitted;

        @Override
        public long submit(String text) {
            CallContext.emit(new Letter(++submitted, text));
            return submitted;
        }
    }

    static Machine machine() {
        return Machines.of(Outbox.class, new Letters());
    }

    static LeaderTask sender(MailServer mail) {
        return (client, term) -> client.feed(Letter.class).consume("mail", letters -> {
            for (FeedEvent<Letter> letter : letters) {
                mail.send(letter.value(), letter.position(), term);
            }
        });
    }

    static void serve(MailServer mail, String[] arguments) {
        HuckServer.of("outbox", Outbox::machine).whileLeader(sender(mail)).run(arguments);
    }
}

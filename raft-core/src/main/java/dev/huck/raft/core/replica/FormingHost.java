package dev.huck.raft.core.replica;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.forming.Forming;
import dev.huck.raft.core.message.Message;
import java.util.List;

/** Carries out what {@link Forming} decides. Loop stage only. */
final class FormingHost implements Forming.Host {
    /** The leader of the first term, which is never heard from again. */
    private static final long NOBODY = -1;

    private final Group group;
    private final EventLoop loop;

    FormingHost(Group group, EventLoop loop) {
        this.group = group;
        this.loop = loop;
    }

    @Override
    public Configuration configuration() {
        return group.raft.configuration();
    }

    @Override
    public boolean hasLeader() {
        return group.raft.leader() != 0;
    }

    @Override
    public void write(Forming.FileWork work, Runnable then) {
        group.writer.run(store -> work.run(), () -> group.mailbox.post(then));
    }

    /**
     * The log begins as if a leader had sent the entry that names the members. From there on they elect one, as after any other
     * leader's end. The cluster's id is written last: until then, a start repeats all this.
     */
    @Override
    public void found(long cluster, byte[] first, Runnable then) {
        group.peers.join(cluster);
        group.mailbox.post((Runnable) () -> {
            if (group.raft.last().index() == 0) {
                loop.step(new Event.Received(new Message.Append(
                        NOBODY,
                        group.record.storeId(),
                        1,
                        0,
                        0,
                        LogPosition.START,
                        List.of(new LogEntry(1, 1, first)),
                        0)));
            }
            // In the next turn, as this one's writes are still to come.
            group.mailbox.post((Runnable) () -> group.writer.sync(() ->
                    group.writer.changeRecord(record -> record.withCluster(cluster), () -> group.mailbox.post(then))));
        });
    }

    @Override
    public void takePlace() {
        loop.takePlace();
    }
}

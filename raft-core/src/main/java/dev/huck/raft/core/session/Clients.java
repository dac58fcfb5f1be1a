package dev.huck.raft.core.session;

import dev.huck.raft.core.users.CurrentUsers;
import dev.huck.raft.core.users.UserTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * The replicated state about clients: ACL users, sessions and blocked commands. In a snapshot, it precedes the
 * application's state.
 *
 * @param sessions the sessions for exactly-once execution
 * @param waiting the blocked commands
 * @param users the ACL users
 */
public record Clients(SessionTable sessions, WaitingTable waiting, CurrentUsers users) {

    /** Creates an empty state. */
    public Clients() {
        this(new SessionTable(), new WaitingTable());
    }

    /** Creates a state without ACL users. */
    public Clients(SessionTable sessions, WaitingTable waiting) {
        this(sessions, waiting, new CurrentUsers(UserTable.EMPTY));
    }

    /** An immutable copy of the replicated client state, for a snapshot. */
    public record Image(SessionImage sessions, List<WaitingCommand> waiting, UserTable users) {
        /** Writes the users, the blocked commands and the sessions, in this order. */
        public void writeTo(DataOutput out) throws IOException {
            users.writeTo(out);
            WaitingTable.write(waiting, out);
            sessions.writeTo(out);
        }
    }

    public Image capture() {
        return new Image(sessions.capture(), waiting.capture(), users.get());
    }

    /**
     * Reads the state that {@link Image#writeTo} has written.
     *
     * @param in the input, which is left positioned after the client state
     * @throws IOException if the data is invalid, or was written by a newer version
     */
    public static Clients read(DataInput in) throws IOException {
        byte format = in.readByte();
        UserTable users = UserTable.EMPTY;
        if (format == UserTable.FORMAT) {
            users = UserTable.read(in);
            format = in.readByte();
        }
        WaitingTable waiting = new WaitingTable();
        if (format == WaitingTable.FORMAT) {
            waiting = WaitingTable.read(in);
            format = in.readByte();
        }
        return new Clients(SessionTable.read(format, in), waiting, new CurrentUsers(users));
    }
}

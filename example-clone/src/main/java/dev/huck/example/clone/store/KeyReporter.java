package dev.huck.example.clone.store;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.KeyListener;
import org.jspecify.annotations.Nullable;

/**
 * Reports keys to the node while some of its clients cache them. As in Redis, a report does not name the key's database.
 */
public final class KeyReporter implements KeyListener {
    private @Nullable KeyListener listener;

    public void setListener(@Nullable KeyListener value) {
        listener = value;
    }

    @Override
    public void changed(byte[] key) {
        if (listener != null) {
            listener.changed(key);
        }
    }

    @Override
    public void expired(byte[] key) {
        if (listener != null) {
            listener.expired(key);
        }
    }

    @Override
    public void allChanged() {
        if (listener != null) {
            listener.allChanged();
        }
    }

    @Override
    public void nestedCommand(Command command) {
        if (listener != null) {
            listener.nestedCommand(command);
        }
    }
}

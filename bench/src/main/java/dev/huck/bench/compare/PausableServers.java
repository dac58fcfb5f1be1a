package dev.huck.bench.compare;

import java.io.IOException;

/** The processes of a server or a cluster, which are paused while others have their turn. */
public interface PausableServers {
    /** Stops all threads with SIGSTOP. A paused process can still be killed. Does nothing to a process that has ended. */
    void pause() throws IOException;

    /** Continues all threads. */
    void resume() throws IOException;

    /** Fails if the measurements so far are not valid, for example because the leader has changed. */
    default void verify() throws IOException {}
}

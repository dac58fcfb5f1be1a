package dev.huck.bench.cluster;

import dev.huck.bench.load.ResourceMonitor;
import java.io.IOException;

/** The system under test: one server, or a cluster. */
public interface ServerUnderTest extends AutoCloseable {
    /** Returns the address that clients should currently connect to, as {@code host:port}. */
    String address() throws IOException;

    /** Returns a monitor for the resource usage of the server's processes. */
    ResourceMonitor resourceMonitor() throws IOException;

    /** Stops the server's processes. */
    @Override
    void close();
}

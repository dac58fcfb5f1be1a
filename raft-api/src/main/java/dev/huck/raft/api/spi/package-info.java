/**
 * Interfaces for plug-ins: the consensus {@link dev.huck.raft.api.Node.Engine}, the
 * {@link dev.huck.raft.api.spi.LogStore} and the {@link dev.huck.raft.api.spi.Transport}. Applications do not need
 * these interfaces.
 *
 * <p>To write a plug-in, implement {@code Node.Engine}, {@link dev.huck.raft.api.spi.LogStoreProvider} or
 * {@link dev.huck.raft.api.spi.TransportProvider} and register it for {@link java.util.ServiceLoader}.
 * {@code raft-testkit} has tests that every log store and transport must pass.
 */
package dev.huck.raft.api.spi;

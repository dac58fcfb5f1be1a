/**
 * Contract tests for {@link dev.huck.raft.api.spi.Transport} implementations. Extend
 * {@link dev.huck.raft.testkit.transport.TransportContract} in a test class to check everything that the engine relies
 * on.
 *
 * <p>The tests of security options need no hook beyond a plain client: {@code RecordingProxy} adds TLS, and shows what
 * was sent. A test that something never arrives also waits for a rightful peer's frames, and observes for twice as long
 * as those took. The guide's {@code BrokenTransportsTest} makes each of these tests fail.
 */
package dev.huck.raft.testkit.transport;

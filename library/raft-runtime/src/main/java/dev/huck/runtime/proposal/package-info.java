/**
 * Turns the commands of all clients into proposals and read-index requests, for any engine. The classes run on the engine's event loop.
 */
package dev.huck.runtime.proposal;

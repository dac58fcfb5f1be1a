/**
 * The replicated state that snapshots contain, and the deterministic execution of committed commands on that state.
 * This package knows neither connections nor consensus.
 */
package dev.huck.runtime.machine;

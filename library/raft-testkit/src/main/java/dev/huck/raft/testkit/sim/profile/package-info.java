/**
 * The settings of a simulation run, derived from its seed: which faults it has and how often.
 *
 * <p><b>Fault mixes.</b> Each run has its own faults, rates and workload ({@code SimulationRunProfile}), because a mix
 * of all faults hides the effect of a single fault. {@code bin/huck-sim --help} lists the kinds, and
 * {@code SimFaultKindTest} checks that every kind occurs. Each component, kind of fault and single fault has its own
 * random generator. So a {@code SimulationRunSpec} can omit a fault such as {@code crash.3} without affecting the
 * others, which {@code FailingRunShrinker} relies on.
 */
package dev.huck.raft.testkit.sim.profile;

/**
 * The invariants that simulated runs must satisfy, one class each, and the records of a run that they are checked
 * against.
 *
 * <p>A real node checks invariants with {@code Options.checkInvariants}. The sections are those of the Raft paper,
 * unless they name the dissertation.
 *
 * <ul>
 *   <li>I1: at most one leader per term ({@code ElectionSafety}; Raft §5.2). A real node checks it too.
 *   <li>I2: a leader only appends ({@code LeaderAppendOnly}; §5.3). A real node checks it too.
 *   <li>I3: logs with the same index and term are equal up to there ({@code LogMatchingCheck}; §5.3).
 *   <li>I4: a new leader has all committed entries ({@code LeaderCompleteness}; §5.4). A real node checks a part of it.
 *   <li>I5: all state machines apply the same commands, once and in order ({@code StateMachineSafetyCheck},
 *       {@code DeterminismCheck}; §5.4.3). A real node always compares digests.
 *   <li>I6: term, commit index and base never decrease; a quorum holds every committed entry
 *       ({@code TermAndIndexMonotonicityCheck}, {@code CommitSafetyCheck}; §5.1, §5.3, §5.4.2, §7). A real node checks
 *       it too, except for the disks.
 *   <li>I7: one vote per term, on disk before it is sent ({@code VoteOncePerTerm}; §5.1, §5.2). A real node checks it
 *       too, except for the disks.
 *   <li>I8: an acknowledged entry is as durable as the level requires ({@code CommitSafetyCheck},
 *       {@code PersistBeforeSendCheck}; §5.3).
 *   <li>I9: one membership change at a time; successive quorums overlap; the log's newest configuration is active
 *       ({@code MembershipChangeCheck}, {@code ConfigurationSafetyCheck}, {@code VoterCatchUpCheck}; §6; dissertation
 *       §4). A real node runs the first check too.
 *   <li>I10: committed entries are never dropped ({@code CommittedTruncationCheck}; §5.4). A real node checks it too.
 *   <li>I11: a snapshot equals the state at its index ({@code DeterminismCheck}; §7).
 *   <li>I12: a reply says truthfully whether a command took effect ({@code WriteOutcomeCheck},
 *       {@code ExactlyOnceCheck}, {@code ReplyValueCheck}; §8; dissertation §6.3, §6.4).
 *   <li>I13: memory stays within its limits, and is released in the end ({@code ConsensusMemoryLimitsCheck},
 *       {@code NodeMemoryCheck}; dissertation §6.3, §10.2). A real node runs the first check too.
 *   <li>I14: a healed cluster elects a leader and converges ({@code Simulation}; dissertation §3).
 *   <li>I15: a minority's absence or return does not change the leader ({@code MinorityOutage}; dissertation §4.2.3,
 *       §9.6).
 *   <li>I16: the same seed gives the same events (the trace hash, which {@code .ci/run} compares between JDKs).
 *   <li>I17: a dead process has no effects ({@code SimProcess}, {@code SimEventThread}).
 *   <li>I18: no later term has a leader during a lease; a leader without a quorum steps down ({@code LeaseSafetyCheck},
 *       {@code LeaderStepDownCheck}; dissertation §6.2, §6.4.1).
 *   <li>I19: a state on disk is used as {@code DiskState} promises; the log is compacted only up to a durable state
 *       ({@code DiskStateUseCheck}, {@code InvariantChecker}; §7).
 * </ul>
 *
 * <p>{@code RealTimeOrderCheck} checks linearizability and staleness bounds, and {@code ConnectionOrderCheck} the order
 * on one connection. For I13, a flow-control window must have been open before its newest message was sent, which is
 * exact even for large entries. The transport's output buffers are not simulated.
 *
 * <p>The register state machine puts its log position into every reply, so the log's order nearly always proves
 * linearizability without a search. Otherwise {@code linear} searches (Wing and Gong, Lowe).
 */
package dev.huck.raft.testkit.check;

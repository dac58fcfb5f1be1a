/**
 * Fault injection in the simulator, and the actions of a simulated operator.
 *
 * <p>The simulator avoids combinations of faults that Raft cannot survive:
 *
 * <ul>
 *   <li><b>One good copy.</b> A disk is damaged or lost only while all other members have all their data.
 *       Alternatively, all logs are damaged at different entries, or the newest committed entry is damaged everywhere
 *       except on the leader. Below durability {@code HIGH}, no disk fails in addition to power failures.
 *   <li><b>Damage</b> is found by a read or at the next start; healing restarts every damaged node. Until then the
 *       node's acknowledgements count, because its memory is intact. A node with both copies of its node file damaged
 *       must refuse to start, and rejoins with an empty disk; with any other damage it must start. A log that is intact
 *       but shorter than before is not simulated, because no node can detect that.
 *   <li><b>A failed sync</b> loses its data, and later syncs report success. The process is then restarted, with or
 *       without a reboot. The host always reboots if a file name in the top folder was lost.
 *   <li><b>One corrupted state machine.</b> Once per run, one bit flips in a result or in the state, only while all
 *       other nodes are correct. {@code StateMachineCorruptionFault} lists the guarantees that are checked. Corrupted
 *       snapshots never leave their node, because once two of three nodes are corrupted, no majority is correct.
 * </ul>
 *
 * <p>Damaged bytes in real log stores are tested by the contract suite, and all small partitions by
 * {@code PartialConnectivityTest}.
 */
package dev.huck.raft.testkit.sim.faults;

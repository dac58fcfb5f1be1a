/**
 * Tests your own {@link dev.huck.raft.api.Machine} in simulated clusters with faults. Start with
 * {@link dev.huck.raft.testkit.storm.Storm}.
 *
 * <p>{@code Storm} runs a user's real store in a temporary folder ({@code UserStore}). When a process dies, the folder
 * is copied without {@code close}, and the next process opens that copy. Snapshots are compared by index after each
 * commit, rollback and open, and after clears; one snapshot is read only after later commands. This finds writes that
 * survive without a commit, a {@code rollback} or {@code clear} that keeps data, and a snapshot of live data. A crash
 * inside {@code commit} is derived from the files before and after it: if the commit only appended to one file, that
 * file is cut; if the commit point has a file of its own, that file stays old. A storm can't see the following:
 *
 * <ul>
 *   <li>A missing sync, or writes that reach the disk out of order. The copy has all that the store has written.
 *   <li>Any other commit that is not atomic, such as two transactions in a store that writes in place, and a crash
 *       inside {@code open}, {@code rollback} or {@code clear}.
 *   <li>Races between {@code writeTo} and commands, because everything runs on one thread.
 *   <li>Files outside the folder. A folder of more than 256 MB is refused.
 * </ul>
 *
 * <p>With {@code comparingResultsOnly}, wrong states are found only by later replies. {@code TestCluster} and
 * {@code SoloNode} run real stores too, but always close them.
 */
package dev.huck.raft.testkit.storm;

/**
 * Decides where replicas and leaders should be, and changes the members of each group until they are there.
 *
 * <p><b>A replica joins as a learner and is promoted by a second change</b> ({@code MembershipPlanner}). The group's
 * leader bases each change on a configuration that was the same before and after it read the directory
 * ({@code GroupLeaderAgent}), and the change is valid only for that configuration. So no delayed change can make a
 * voter of a replica that may be deleted. A leaving replica is reinstated if its node is wanted again, and if it leads
 * or another voter is down, because the others may have no quorum without it.
 *
 * <p><b>Zones and priorities are recorded in the directory</b> ({@code NodeAttributes}), also with one group, so both
 * engines share them. A priority only makes the leader transfer its leadership ({@code LeaderPreference}), and makes a
 * node with priority 0 campaign last. Votes are never refused by priority, because a preferred node that is slow or
 * half cut off would delay elections.
 *
 * <p><b>The default group's leader chooses its voters</b> ({@code VoterPlanner}), one promotion or demotion at a time.
 * It promotes only nodes that have recorded their attributes, which shows that they have loaded the state and were not
 * started as learners. Those records also keep the choice going in a cluster that shrinks to five nodes, whose learners
 * would otherwise stay learners.
 */
package dev.huck.runtime.group.placement;

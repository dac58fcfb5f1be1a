package dev.huck.raft.core.engine;

/** Creates the state machine and the client-facing server on top of a given replicator. */
@FunctionalInterface
public interface ReplicatedMachineFactory {

    /**
     * Creates the state machine and restores it from its newest snapshot.
     *
     * @param replicator receives the clients' commands; must not be called before {@link ReplicatedMachine#start}
     * @param cluster carries out the administrative commands
     * @param digestChannel sends state digests to the other members
     * @return the interface through which the replicator drives the state machine
     */
    ReplicatedMachine open(Replicator replicator, ClusterAdmin cluster, StateDigestChannel digestChannel);
}

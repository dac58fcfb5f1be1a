package dev.huck.runtime.engine;

/** Creates the server and its state machine on top of an engine. */
@FunctionalInterface
public interface ReplicatedMachineFactory {
    /**
     * Creates the state machine and restores it from its newest snapshot.
     *
     * @param replicator is not called before {@link ReplicatedMachine#start}
     * @param cluster carries out the administrative commands
     */
    ReplicatedMachine open(Replicator replicator, ClusterAdmin cluster, EngineTraits traits);
}

/** Huck's example application: a small Redis clone that survives the loss of a minority of its nodes. */
@org.jspecify.annotations.NullMarked
module dev.huck.example.clone {
    requires dev.huck.common;
    requires com.dynatrace.hash4j;
    requires dev.huck.raft.api;
    requires dev.huck.server;
    requires static org.jspecify;
    requires org.slf4j;

    // Only the programs "bin/clone import" and "bin/clone follow" need the Redis replicator and picocli, and those
    // programs run from the class path. A node needs neither module.
    requires static com.moilioncircle.redis.replicator;
    requires static info.picocli;

    uses dev.huck.raft.api.redis.ScriptEngineProvider;
}

/** Huck's example application: a small Redis clone that survives the loss of a minority of its nodes. */
@org.jspecify.annotations.NullMarked
module dev.huck.example.clone {
    requires dev.huck.btree;
    requires dev.huck.common;
    requires com.dynatrace.hash4j;
    requires com.moilioncircle.redis.replicator;
    requires dev.huck.raft.api;
    requires dev.huck.server;
    requires static org.jspecify;
    requires org.slf4j;

    // Only the programs "bin/clone import" and "bin/clone follow" need picocli, and they run from the class path.
    requires static info.picocli;

    uses dev.huck.raft.api.redis.ScriptEngineProvider;
}

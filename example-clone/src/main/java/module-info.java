/** Huck's example application: a small Redis clone that survives the loss of a minority of its nodes. */
@org.jspecify.annotations.NullMarked
module dev.huck.example.clone {
    requires dev.huck.raft.api;
    requires dev.huck.server;
    requires static org.jspecify;
    requires org.slf4j;

    // Only import and follow need these modules, and they run from the class path. A node does not need them.
    requires static com.moilioncircle.redis.replicator;
    requires static info.picocli;

    uses dev.huck.raft.api.spi.ScriptEngineProvider;
}

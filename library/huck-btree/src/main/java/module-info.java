/** A copy-on-write B+ tree for Huck's own modules. It exports no API to compile against. */
@SuppressWarnings("module") // the modules named in the exports are compiled after this module
@org.jspecify.annotations.NullMarked
module dev.huck.btree {
    requires dev.huck.raft.api;
    requires static org.jspecify;

    exports dev.huck.btree to
            dev.huck.example.clone,
            dev.huck.json,
            dev.huck.raft.runtime;
    exports dev.huck.btree.stored to
            dev.huck.json,
            dev.huck.raft.runtime,
            dev.huck.raft.testkit;
}

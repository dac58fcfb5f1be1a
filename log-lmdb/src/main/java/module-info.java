/** A durable log store on LMDB, found by {@link java.util.ServiceLoader}. Exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.log.lmdb {
    requires dev.huck.raft.api;
    requires static org.jspecify;
    requires org.slf4j;

    // lmdbjava and its dependencies are automatic modules, which can't declare their dependencies, so those are listed
    // here.
    requires lmdbjava;
    requires org.jnrproject.ffi;
    requires org.jnrproject.jffi;
    requires org.objectweb.asm.commons;
    requires org.objectweb.asm.util;
    requires jdk.unsupported;

    provides dev.huck.raft.api.spi.LogStoreProvider with
            dev.huck.log.lmdb.LmdbLogStoreProvider;
}

/** A table store on RocksDB, found by {@link java.util.ServiceLoader}. Exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.tables.rocksdb {
    requires dev.huck.raft.api;
    requires static org.jspecify;
    requires org.slf4j;
    requires rocksdbjni;

    provides dev.huck.raft.api.spi.TableStoreProvider with
            dev.huck.tables.rocksdb.RocksTableStoreProvider;
}

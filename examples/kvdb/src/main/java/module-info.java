/** An example key-value server that keeps its data on disk, in RocksDB. */
@org.jspecify.annotations.NullMarked
module dev.huck.example.kvdb {
    requires dev.huck.server;
    requires static org.jspecify;
    requires rocksdbjni;
}

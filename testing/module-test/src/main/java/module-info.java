/**
 * A sample user application that is compiled against the API alone. Its engine, log store and transport are found at
 * run time.
 */
@org.jspecify.annotations.NullMarked
module dev.huck.example.ticket {
    requires dev.huck.raft.api;
    requires static org.jspecify;
}

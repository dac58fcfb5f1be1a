/** State machines in a few lines, for small data: an object, commands for it, and snapshots in JSON. */
@org.jspecify.annotations.NullMarked
module dev.huck.json {
    requires transitive dev.huck.raft.api;
    requires com.fasterxml.jackson.annotation;
    requires com.fasterxml.jackson.core;
    requires com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires com.fasterxml.jackson.datatype.jsr310;
    requires static org.jspecify;

    exports dev.huck.json;
}

/** Builds state machines for small data from a plain object with JSON snapshots, and typed services. */
@org.jspecify.annotations.NullMarked
module dev.huck.json {
    requires transitive dev.huck.raft.api;
    requires dev.huck.btree;
    requires dev.huck.common;
    requires com.fasterxml.jackson.annotation;
    requires com.fasterxml.jackson.core;
    requires com.fasterxml.jackson.databind;
    requires com.fasterxml.jackson.datatype.jdk8;
    requires com.fasterxml.jackson.datatype.jsr310;
    requires jdk.unsupported;
    requires org.objectweb.asm;
    requires org.objectweb.asm.tree;
    requires org.objectweb.asm.tree.analysis;
    requires org.slf4j;
    requires static java.sql;
    requires static kotlin.reflect;
    requires static kotlin.stdlib;
    requires static kotlinx.coroutines.core;
    requires static org.jspecify;

    exports dev.huck.json;

    // Jackson reads and writes the schemas of services and the restore hints of snapshots.
    opens dev.huck.json to
            com.fasterxml.jackson.databind;

    provides dev.huck.raft.api.Client.ProxyFactory with
            dev.huck.json.JsonServiceProxyFactory;
}

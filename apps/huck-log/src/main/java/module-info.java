/** The program {@code bin/huck-log}, which inspects and changes the directory of a stopped node. */
@org.jspecify.annotations.NullMarked
module dev.huck.log.tool {
    requires com.fasterxml.jackson.core;
    requires dev.huck.json;
    requires dev.huck.raft.api;
    requires info.picocli;
    requires static org.jspecify;

    opens dev.huck.log.tool to
            info.picocli;
}

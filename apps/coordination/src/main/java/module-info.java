/** A coordination service: a tree of values, locks and elections. */
@org.jspecify.annotations.NullMarked
module dev.huck.coordination {
    requires dev.huck.common;
    requires com.fasterxml.jackson.core;
    requires dev.huck.server;
    requires dev.huck.service.http;
    requires org.pcollections;
    requires org.slf4j;
    requires static org.jspecify;

    provides dev.huck.service.http.ResourceProvider with
            dev.huck.coordination.http.HttpResources;
}

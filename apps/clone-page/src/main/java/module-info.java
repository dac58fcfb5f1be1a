/** Lets the status page browse the keys of the Redis clone. */
@org.jspecify.annotations.NullMarked
module dev.huck.clone.page {
    requires dev.huck.common;
    requires dev.huck.service.http;
    requires static org.jspecify;

    provides dev.huck.service.http.ResourceProvider with
            dev.huck.clone.page.ClonePageResources;
}

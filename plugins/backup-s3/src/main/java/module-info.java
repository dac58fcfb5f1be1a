/** Keeps backups in S3; found by {@link java.util.ServiceLoader}. Exports nothing. */
@SuppressWarnings("module") // the digit in the name is no version
@org.jspecify.annotations.NullMarked
module dev.huck.backup.s3 {
    requires dev.huck.raft.api;
    // The SDK and its HTTP client are automatic modules, which can't require the JDK's modules themselves.
    requires java.naming;
    requires java.security.jgss;
    requires java.xml;
    requires jdk.net;
    requires org.slf4j;
    requires software.amazon.awssdk.awscore;
    requires software.amazon.awssdk.core;
    requires software.amazon.awssdk.http;
    requires software.amazon.awssdk.metrics;
    requires software.amazon.awssdk.regions;
    requires software.amazon.awssdk.services.s3;
    requires software.amazon.awssdk.utils;
    requires static org.jspecify;

    provides dev.huck.raft.api.spi.BackupStoreProvider with
            dev.huck.backup.s3.S3StoreProvider;
}

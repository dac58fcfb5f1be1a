package dev.huck.backup.s3;

import dev.huck.raft.api.spi.BackupStore;
import dev.huck.raft.api.spi.BackupStoreProvider;

/** Supplies the stores of {@code s3://} URLs. */
public final class S3StoreProvider implements BackupStoreProvider {
    /** For {@link java.util.ServiceLoader}. */
    public S3StoreProvider() {}

    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public BackupStore open(String bucket) {
        if (!bucket.matches("\\w[\\w.-]{2,254}")) {
            throw new IllegalArgumentException(
                    "the URL must begin with a bucket's name, as in s3://bucket/prefix; a server's address belongs in AWS_ENDPOINT_URL");
        }
        return new S3Store(bucket);
    }
}

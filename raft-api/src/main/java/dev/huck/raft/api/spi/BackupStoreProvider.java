package dev.huck.raft.api.spi;

/** Supplies the {@link BackupStore}s of one URL scheme. Found by {@link java.util.ServiceLoader}, once a URL is used. */
public interface BackupStoreProvider {
    /** Returns the scheme in lower case, such as {@code s3}. */
    String scheme();

    /**
     * Returns a store, which the process keeps until it ends. Must not block or make a request.
     *
     * @param bucket what the URL has between {@code ://} and the next slash
     * @throws IllegalArgumentException if no bucket can have that name
     */
    BackupStore open(String bucket);
}

package dev.huck.backup.s3;

import dev.huck.raft.api.spi.BackupStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** One bucket. The client is created by the first request, so a node's start does not wait for it. */
final class S3Store implements BackupStore {
    private static final int NOT_FOUND = 404;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final Set<Integer> TEMPORARY_FAILURES = Set.of(429, 500, 502, 503, 504);

    private final String bucket;
    private @Nullable S3Client client;

    S3Store(String bucket) {
        this.bucket = bucket;
    }

    private synchronized S3Client client() {
        if (client == null) {
            client = S3Clients.create();
        }
        return client;
    }

    @Override
    public List<Item> list(String folder) throws IOException {
        String prefix = folder.isEmpty() ? "" : folder + "/";
        List<Item> items = new ArrayList<>();
        try {
            for (ListObjectsV2Response page : client().listObjectsV2Paginator(
                            list -> list.bucket(bucket).prefix(prefix).delimiter("/"))) {
                page.commonPrefixes()
                        .forEach(child -> items.add(Item.folder(child.prefix()
                                .substring(prefix.length(), child.prefix().length() - 1))));
                page.contents()
                        .forEach(object -> items.add(new Item(
                                object.key().substring(prefix.length()), false, object.size(), object.lastModified())));
            }
        } catch (RuntimeException e) {
            throw failed("listed", folder, e);
        }
        // Consoles mark a folder by an object without a name.
        items.removeIf(item -> item.name().isEmpty());
        return items;
    }

    @Override
    public void list(String folder, String after, Predicate<Item> visitor) throws IOException {
        String prefix = folder.isEmpty() ? "" : folder + "/";
        try {
            for (S3Object object : client().listObjectsV2Paginator(list -> list.bucket(bucket)
                            .prefix(prefix)
                            .delimiter("/")
                            .startAfter(after.isEmpty() ? null : prefix + after))
                    .contents()) {
                String name = object.key().substring(prefix.length());
                if (name.compareTo(after) > 0
                        && !visitor.test(new Item(name, false, object.size(), object.lastModified()))) {
                    return;
                }
            }
        } catch (RuntimeException e) {
            throw failed("listed", folder, e);
        }
    }

    @Override
    public Optional<Item> find(String key) throws IOException {
        String name = key.substring(key.lastIndexOf('/') + 1);
        try {
            S3Exception failure;
            try {
                HeadObjectResponse object =
                        client().headObject(head -> head.bucket(bucket).key(key));
                return Optional.of(new Item(name, false, object.contentLength(), object.lastModified()));
            } catch (S3Exception e) {
                failure = e;
            }
            // A policy for prefix/* refuses HEAD of the prefix itself. And only a listing's error has a message.
            ListObjectsV2Response page = client().listObjectsV2(
                            list -> list.bucket(bucket).prefix(key + "/").maxKeys(1));
            if (!page.contents().isEmpty() || Boolean.TRUE.equals(page.isTruncated())) {
                return Optional.of(Item.folder(name));
            }
            if (failure.statusCode() != NOT_FOUND) {
                throw failure;
            }
            return Optional.empty();
        } catch (RuntimeException e) {
            throw failed("read", key, e);
        }
    }

    @Override
    public Range read(String key, long offset, int length) throws IOException {
        try {
            ResponseBytes<GetObjectResponse> reply = client().getObjectAsBytes(
                            get -> get.bucket(bucket).key(key).range("bytes=" + offset + "-" + (offset + length - 1)));
            byte[] bytes = reply.asByteArrayUnsafe();
            String range = reply.response().contentRange();
            if (range == null && offset > 0) {
                throw new IOException(url(key) + " can't be read: the server does not support ranges");
            }
            return new Range(
                    bytes, range == null ? bytes.length : Long.parseLong(range.substring(range.indexOf('/') + 1)));
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(url(key));
        } catch (RuntimeException e) {
            if (offset == 0 && e instanceof S3Exception refusal && refusal.statusCode() == RANGE_NOT_SATISFIABLE) {
                return new Range(new byte[0], 0);
            }
            throw failed("read", key, e);
        }
    }

    @Override
    public boolean write(String key, long size, Content content) throws IOException {
        try {
            return new S3Upload(client(), bucket, key, size, content).run();
        } catch (RuntimeException e) {
            throw failed("written", key, e);
        }
    }

    @Override
    public void delete(String key) throws IOException {
        try {
            client().deleteObject(delete -> delete.bucket(bucket).key(key));
        } catch (NoSuchKeyException e) {
            // Some compatible stores report an object that is already gone.
        } catch (RuntimeException e) {
            throw failed("deleted", key, e);
        }
    }

    private String url(String key) {
        return "s3://" + bucket + "/" + key;
    }

    private IOException failed(String action, String key, RuntimeException cause) {
        String advice = isTemporary(cause) ? ". The store is busy or failing: try again later" : "";
        return new IOException(url(key) + " can't be " + action + ": " + cause.getMessage() + advice, cause);
    }

    private static boolean isTemporary(RuntimeException failure) {
        return failure instanceof S3Exception reply && TEMPORARY_FAILURES.contains(reply.statusCode());
    }
}

package dev.huck.backup.s3;

import dev.huck.raft.api.spi.BackupStore;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.metrics.CoreMetric;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.metrics.MetricCollection;
import software.amazon.awssdk.metrics.MetricPublisher;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.utils.Md5Utils;

/** Writes one object, in parts if it is large. No part is kept in memory: a retry reads it again. */
record S3Upload(S3Client client, String bucket, String key, long size, BackupStore.Content content) {
    private static final long MIN_PART_BYTES = 16 << 20;
    /** A limit of S3, which the SDK's synchronous client leaves to its caller. */
    private static final int MAX_PARTS = 10_000;

    private static final int BUFFER_BYTES = 256 << 10;

    static long partBytes(long size) {
        return Math.max(MIN_PART_BYTES, (size + MAX_PARTS - 1) / MAX_PARTS);
    }

    /** Returns the result of {@link BackupStore#write}. */
    boolean run() throws IOException {
        long partBytes = partBytes(size);
        if (size <= partBytes) {
            String md5 = Md5Utils.md5AsBase64(open(0, size));
            RetryObserver retries = new RetryObserver();
            client.putObject(
                    put -> put.bucket(bucket)
                            .key(key)
                            .contentMD5(md5)
                            .overrideConfiguration(request -> request.addMetricPublisher(retries)),
                    body(0, size));
            return retries.wasFirstAttempt;
        }
        String id = client.createMultipartUpload(create -> create.bucket(bucket).key(key))
                .uploadId();
        try {
            List<CompletedPart> parts = new ArrayList<>();
            for (long at = 0; at < size; at += partBytes) {
                parts.add(uploadPart(id, parts.size() + 1, at, Math.min(size, at + partBytes)));
            }
            client.completeMultipartUpload(complete ->
                    complete.bucket(bucket).key(key).uploadId(id).multipartUpload(upload -> upload.parts(parts)));
            return true; // An upload can be completed only once.
        } catch (IOException | RuntimeException e) {
            try {
                client.abortMultipartUpload(
                        abort -> abort.bucket(bucket).key(key).uploadId(id));
            } catch (SdkException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** The SDK reveals the retries of a successful request in its metrics. */
    private static final class RetryObserver implements MetricPublisher {
        private boolean wasFirstAttempt;

        @Override
        public void publish(MetricCollection metrics) {
            wasFirstAttempt = metrics.metricValues(CoreMetric.RETRY_COUNT).equals(List.of(0));
        }

        @Override
        public void close() {}
    }

    private CompletedPart uploadPart(String id, int number, long from, long to) throws IOException {
        String md5 = Md5Utils.md5AsBase64(open(from, to));
        String tag = client.uploadPart(
                        part -> part.bucket(bucket)
                                .key(key)
                                .uploadId(id)
                                .partNumber(number)
                                .contentMD5(md5),
                        body(from, to))
                .eTag();
        return CompletedPart.builder().partNumber(number).eTag(tag).build();
    }

    private RequestBody body(long from, long to) {
        return RequestBody.fromContentProvider(() -> open(from, to), to - from, "application/octet-stream");
    }

    private InputStream open(long from, long to) {
        InputStream range = new InputStream() {
            private long position = from;

            @Override
            public int read() throws IOException {
                return position < to ? content.read(position++, 1)[0] & 0xff : -1;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (position >= to) {
                    return -1;
                }
                int count = (int) Math.min(Math.min(length, BUFFER_BYTES), to - position);
                System.arraycopy(content.read(position, count), 0, bytes, offset, count);
                position += count;
                return count;
            }
        };
        return new BufferedInputStream(range, (int) Math.min(BUFFER_BYTES, to - from + 1));
    }
}

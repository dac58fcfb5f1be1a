package dev.huck.backup.s3;

import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the SDK's client. Credentials, the region, the endpoint and retries come from the SDK's usual sources. */
final class S3Clients {
    /** The SDK limits only connecting and reading, so an upload to a frozen server would never end. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);

    private S3Clients() {}

    static S3Client create() {
        boolean hasEndpoint = setting("aws.endpointUrlS3", "AWS_ENDPOINT_URL_S3")
                .or(() -> setting("aws.endpointUrl", "AWS_ENDPOINT_URL"))
                .isPresent();
        S3ClientBuilder builder = S3Client.builder()
                .forcePathStyle(setting("aws.s3ForcePathStyle", "AWS_S3_FORCE_PATH_STYLE")
                        .map(Boolean::parseBoolean)
                        .orElse(hasEndpoint))
                // Many compatible stores lack trailing checksums. Each upload has a Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .overrideConfiguration(client -> client.apiCallAttemptTimeout(ATTEMPT_TIMEOUT));
        if (hasEndpoint) {
            builder.region(new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(), () -> Region.US_EAST_1)
                    .getRegion());
        }
        return builder.build();
    }

    private static Optional<String> setting(String property, String variable) {
        return Optional.ofNullable(System.getProperty(property, System.getenv(variable)))
                .filter(value -> !value.isBlank());
    }
}

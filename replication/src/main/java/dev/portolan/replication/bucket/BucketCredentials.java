package dev.portolan.replication.bucket;

import com.google.common.base.CharMatcher;

import dev.portolan.model.volume.BucketAccess;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

import java.util.Objects;

/**
 * The credentials for a bucket: its access key, or those of the AWS SDK's chain.
 *
 * <p>A server could replay what it receives. So the chain signs only for Amazon S3, and for the
 * endpoint that was named by whoever gave the process its identity.
 *
 * @param allowedEndpoint that endpoint, or empty
 */
record BucketCredentials(BucketAccess access, String allowedEndpoint)
        implements AwsCredentialsProvider {
    private static final Logger LOG = LoggerFactory.getLogger(BucketCredentials.class);
    private static final String ENDPOINT_VARIABLE = "AWS_ENDPOINT_URL_S3";
    private static final CharMatcher SLASH = CharMatcher.is('/');

    /**
     * All stores share the chain, which keeps and renews a session. It starts with its first source
     * each time, so that one failure of STS does not leave the process with the node's role.
     */
    private static final AwsCredentialsProvider CHAIN =
            DefaultCredentialsProvider.builder().reuseLastProviderEnabled(false).build();

    /** The reason why a request cannot be signed. */
    static final class UnavailableException extends RuntimeException {
        private UnavailableException(String message) {
            super(message);
        }
    }

    /** Returns the S3 endpoint that the SDK's settings name in this process, or an empty string. */
    static String endpointOfProcess() {
        return System.getProperty(
                "aws.endpointUrlS3", Objects.toString(System.getenv(ENDPOINT_VARIABLE), ""));
    }

    @Override
    public AwsCredentials resolveCredentials() {
        if (!access.accessKeyId().isEmpty()) {
            return AwsBasicCredentials.create(access.accessKeyId(), access.secretAccessKey());
        }
        String endpoint = SLASH.trimTrailingFrom(access.s3().endpoint());
        if (!endpoint.isEmpty() && !endpoint.equals(SLASH.trimTrailingFrom(allowedEndpoint))) {
            throw new UnavailableException(
                    "this process may not use its own credentials for %1$s; start it with %2$s=%1$s"
                            .formatted(endpoint, ENDPOINT_VARIABLE));
        }
        try {
            return CHAIN.resolveCredentials();
        } catch (SdkClientException e) {
            // The reasons name the machine's roles and files, and tenants read the failure.
            LOG.warn("event=bucket-credentials-unavailable reason=\"{}\"", e.getMessage());
            throw new UnavailableException(
                    "the environment gives no credentials, such as AWS_ACCESS_KEY_ID and"
                            + " AWS_SECRET_ACCESS_KEY or a web identity; the log has the reasons");
        }
    }
}

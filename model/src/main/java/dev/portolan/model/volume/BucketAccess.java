package dev.portolan.model.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

/**
 * The credentials for a bucket, and the key of some of its backups.
 *
 * @param accessKeyId empty if each process signs with the credentials of its own environment
 * @param key the secret text from which the cipher's keys are derived
 */
public record BucketAccess(S3Bucket s3, String accessKeyId, String secretAccessKey, String key) {
    /** A key is not stretched, so it must be random and long. */
    private static final int MIN_KEY_CHARACTERS = 32;

    public BucketAccess {
        if (key.length() < MIN_KEY_CHARACTERS) {
            throw new IllegalArgumentException(
                    "the key must have at least "
                            + MIN_KEY_CHARACTERS
                            + " random characters; create one with `openssl rand -base64 32`");
        }
    }

    public static BucketAccess fromEnvironment(S3Bucket s3, String key) {
        return new BucketAccess(s3, "", "", key);
    }

    /** Returns an access whose key opens only the backups in one folder. */
    public BucketAccess forFolder(String folder) {
        return new BucketAccess(s3, accessKeyId, secretAccessKey, derive("folder " + folder));
    }

    /** Returns the HMAC-SHA256 of a label in hexadecimal. It reveals nothing about the key. */
    public String derive(String label) {
        return Hashing.hmacSha256(key.getBytes(UTF_8)).hashString(label, UTF_8).toString();
    }

    /** Leaves out the secrets. */
    @Override
    public String toString() {
        return s3.toString();
    }
}

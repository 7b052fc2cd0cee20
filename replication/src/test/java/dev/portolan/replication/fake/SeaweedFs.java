package dev.portolan.replication.fake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.S3Bucket;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A real S3 server on loopback, with one user who may do everything, and one who may only read. */
public final class SeaweedFs implements AutoCloseable {
    public static final String USER = "portolan";
    public static final String READER = "reader";
    public static final String PASSWORD = "not-a-secret";
    public static final String KEY = "k".repeat(32);

    private final Path directory;
    private final List<String> command;
    private final Map<String, Integer> ports = new HashMap<>();
    private final String endpoint;
    private final S3Client client;
    private Process process;

    /** Starts the server, and waits until it stores objects. */
    public SeaweedFs(Path directory, String... options) throws IOException {
        this.directory = Files.createDirectories(directory);
        Path users =
                Files.writeString(
                        directory.resolve("users.json"),
                        """
                        {"identities": [{"name": "all", "credentials": [{"accessKey": "%s", "secretKey": "%s"}], "actions": ["Admin"]},
                          {"name": "reader", "credentials": [{"accessKey": "%s", "secretKey": "%2$s"}], "actions": ["Read", "List"]}]}
                        """
                                .formatted(USER, PASSWORD, READER));
        int port = LoopbackPorts.allocate();
        endpoint = "http://127.0.0.1:" + port;
        command =
                new ArrayList<>(
                        List.of(
                                ExternalPrograms.require("weed").toString(),
                                "server",
                                "-dir=" + directory,
                                "-ip=127.0.0.1",
                                "-master.telemetry=false",
                                "-master.volumeSizeLimitMB=256",
                                "-volume.max=1000",
                                "-volume.minFreeSpace=0",
                                "-master.raftHashicorp",
                                "-s3",
                                "-s3.config=" + users,
                                "-s3.port=" + port,
                                "-s3.port.iceberg=0"));
        for (String part :
                List.of(
                        "master.port",
                        "master.port.grpc",
                        "volume.port",
                        "volume.port.grpc",
                        "filer.port",
                        "filer.port.grpc",
                        "s3.port.grpc")) {
            ports.put(part, LoopbackPorts.allocate());
            command.add("-" + part + "=" + ports.get(part));
        }
        command.addAll(List.of(options));
        client =
                S3Client.builder()
                        .httpClientBuilder(UrlConnectionHttpClient.builder())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(() -> AwsBasicCredentials.create(USER, PASSWORD))
                        .endpointOverride(URI.create(endpoint))
                        .forcePathStyle(true)
                        // SeaweedFS refuses some uploads that have a trailing checksum.
                        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                        .serviceConfiguration(settings -> settings.chunkedEncodingEnabled(false))
                        .build();
        start();
    }

    public void start() throws IOException {
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
                        .start();
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> {
                    if (client.listBuckets().buckets().isEmpty()) {
                        client.createBucket(request -> request.bucket("probe"));
                    }
                    return client.putObject(
                                    request -> request.bucket("probe").key("probe"),
                                    RequestBody.fromBytes(new byte[4096]))
                            != null;
                });
    }

    /** Makes the server accept connections, and answer nothing until it is killed. */
    public void freeze() throws IOException {
        assertThat(
                        new ProcessBuilder("sh", "-c", "kill -STOP " + process.pid())
                                .start()
                                .onExit()
                                .join()
                                .exitValue())
                .isZero();
    }

    /**
     * Makes a bucket take no further objects, as the server does when the bucket exceeds its quota.
     */
    public void fill(String bucket) throws IOException {
        Path commands =
                Files.writeString(
                        directory.resolve("commands"),
                        "fs.configure -locationPrefix=/buckets/" + bucket + "/ -readOnly -apply\n");
        String master =
                "-master=127.0.0.1:"
                        + ports.get("master.port")
                        + "."
                        + ports.get("master.port.grpc");
        Process shell =
                new ProcessBuilder(command.getFirst(), "shell", master)
                        .redirectInput(commands.toFile())
                        .redirectErrorStream(true)
                        .start();
        assertThat(shell.getInputStream()).asString(UTF_8).contains("\"readOnly\"");
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Creates a bucket, and returns the access to a prefix in it. */
    public BucketAccess createBucket(String name, Optional<S3Bucket.ObjectLock> lock) {
        client.createBucket(request ->
                request.bucket(name).objectLockEnabledForBucket(lock.isPresent() ? true : null));
        return new BucketAccess(
                new S3Bucket(endpoint, "", name, "prod/eu", "", lock), USER, PASSWORD, KEY);
    }

    /** Returns a client with which a test damages a bucket. */
    public S3Client client() {
        return client;
    }

    @Override
    public void close() {
        client.close();
        kill();
    }
}

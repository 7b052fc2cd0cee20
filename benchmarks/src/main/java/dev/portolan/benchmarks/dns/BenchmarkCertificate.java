package dev.portolan.benchmarks.dns;

import dev.portolan.model.net.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import javax.net.ssl.SSLContext;

/** The PEM files of the self-signed P-256 certificate that all DNS servers under test share. */
record BenchmarkCertificate(Path certificate, Path key) {
    /**
     * Returns the certificate in a directory, and generates it with {@code openssl} if it is
     * missing.
     */
    static BenchmarkCertificate loadOrCreate(Path directory) throws IOException {
        var files =
                new BenchmarkCertificate(
                        directory.resolve("cert.pem"), directory.resolve("key.pem"));
        if (!Files.exists(files.certificate())) {
            Process openssl =
                    new ProcessBuilder(
                                    List.of(
                                            "openssl",
                                            "req",
                                            "-x509",
                                            "-newkey",
                                            "ec",
                                            "-pkeyopt",
                                            "ec_paramgen_curve:prime256v1",
                                            "-nodes",
                                            "-subj",
                                            "/CN=localhost",
                                            "-keyout",
                                            files.key().toString(),
                                            "-out",
                                            files.certificate().toString()))
                            .redirectErrorStream(true)
                            .redirectOutput(directory.resolve("openssl.out").toFile())
                            .start();
            if (openssl.onExit().join().exitValue() != 0) {
                throw new IOException(Files.readString(directory.resolve("openssl.out")));
            }
        }
        return files;
    }

    /** Returns a TLS context that trusts only this certificate. */
    SSLContext clientContext() throws IOException {
        return Pem.sslContextTrusting(certificate.toString(), Files.readString(certificate));
    }
}

package dev.portolan.benchmarks.dns;

import dev.portolan.model.net.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import javax.net.ssl.SSLContext;

/**
 * The PEM files of the self-signed P-256 certificate that all DNS servers under test share.
 */
record Certificate(Path certificate, Path key) {
    /**
 * Returns the certificate in a directory, and generates it with {@code openssl} if it is missing.
 */
    static Certificate in(Path folder) throws IOException {
        var made = new Certificate(folder.resolve("cert.pem"), folder.resolve("key.pem"));
        if (!Files.exists(made.certificate())) {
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
                                            made.key().toString(),
                                            "-out",
                                            made.certificate().toString()))
                            .redirectErrorStream(true)
                            .redirectOutput(folder.resolve("openssl.out").toFile())
                            .start();
            if (openssl.onExit().join().exitValue() != 0) {
                throw new IOException(Files.readString(folder.resolve("openssl.out")));
            }
        }
        return made;
    }

    /**
 * Returns a TLS context that trusts only this certificate.
 */
    SSLContext clients() throws IOException {
        return Pem.trusting(certificate.toString(), Files.readString(certificate));
    }
}

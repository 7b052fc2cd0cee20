package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.BenchmarkTool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
            var _ =
                    BenchmarkTool.OPENSSL.run(
                            "req",
                            "-x509",
                            "-newkey=ec",
                            "-pkeyopt=ec_paramgen_curve:prime256v1",
                            "-nodes",
                            "-subj=/CN=localhost",
                            "-keyout=" + files.key(),
                            "-out=" + files.certificate());
        }
        return files;
    }
}

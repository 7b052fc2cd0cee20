package dev.portolan.control.engines.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import javax.net.ssl.SSLException;

/** The client side of TLS to etcd. Each connection reads the files anew, so they may be renewed. */
final class EtcdTls {
    private static final int MAX_FILE_BYTES = 1 << 20;

    private EtcdTls() {}

    static SslContext load(Optional<EtcdOptions.Tls> files) {
        SslContextBuilder builder =
                GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
        try {
            files.ifPresent(tls -> configure(builder, tls));
            return builder.build();
        } catch (PemException | SSLException e) {
            throw unusable(String.valueOf(e.getMessage()), e);
        }
    }

    private static void configure(SslContextBuilder builder, EtcdOptions.Tls files) {
        builder.trustManager(
                Pem.trustManagers(files.authority().toString(), read(files.authority())));
        if (files.certificate().isPresent() && files.key().isPresent()) {
            Path certificate = files.certificate().get();
            Path key = files.key().get();
            builder.keyManager(
                    Pem.parsePrivateKey(key.toString(), read(key)),
                    Pem.parseCertificates(certificate.toString(), read(certificate)));
        }
    }

    private static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_FILE_BYTES), UTF_8);
        } catch (IOException e) {
            throw unusable(file + ": is missing or not readable", e);
        }
    }

    private static EtcdException unusable(String problem, Exception cause) {
        return new EtcdException(
                EtcdException.Kind.UNUSABLE,
                "control.etcd.tls must name PEM files, but " + problem,
                cause);
    }
}

package dev.portolan.control.engines.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;

import org.junit.jupiter.api.Test;

import java.net.URI;

class EtcdExceptionTest {
    @Test
    void namesTheMinimumVersionIfEtcdIgnoresTheCommonName() {
        var answerOfEtcd31 =
                Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty");

        var failure =
                EtcdException.of(
                        URI.create("https://etcd:2379"), answerOfEtcd31.asRuntimeException());

        assertThat(failure.kind()).isEqualTo(EtcdException.Kind.DENIED);
        assertThat(failure).hasMessageContainingAll("denies access", "etcd 3.2 or newer");
    }
}

package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.util.concurrent.ExecutionException;

class BindFailuresTest {
    @Test
    void reportsAddressAndRemedy() {
        var bind = new BindException("Address already in use");
        var listening =
                new UncheckedIOException(
                        "cannot listen on /127.20.1.1:6443 for fra: " + bind, bind);
        var failure =
                new IllegalStateException("startup failed", new ExecutionException(listening));

        assertThat(BindFailures.explain(failure).orElseThrow())
                .hasMessageStartingWith("cannot listen on /127.20.1.1:6443 for fra")
                .hasMessageEndingWith("if another demo is running, stop it first");
    }

    @Test
    void findsTheAddressWhateverTheListenerCallsIt() {
        var failure =
                new IOException(
                        "plugin/health: no port 8080", new ExecutionException(new BindException()));

        assertThat(BindFailures.explain(failure).orElseThrow())
                .hasMessageStartingWith("plugin/health: no port 8080");
    }

    @Test
    void ignoresOtherFailures() {
        assertThat(BindFailures.explain(new IllegalStateException(new IOException("disk is full"))))
                .isEmpty();
    }
}

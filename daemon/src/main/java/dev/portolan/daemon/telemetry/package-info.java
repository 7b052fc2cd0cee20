/** A control node's telemetry: Prometheus metrics, OpenTelemetry traces and log formats. */
@NullMarked
package dev.portolan.daemon.telemetry;

import org.jspecify.annotations.NullMarked;

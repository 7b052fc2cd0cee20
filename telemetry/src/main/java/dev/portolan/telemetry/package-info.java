/** A control node's telemetry: Prometheus metrics, OpenTelemetry traces and log formats. */
@NullMarked
package dev.portolan.telemetry;

import org.jspecify.annotations.NullMarked;

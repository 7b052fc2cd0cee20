package dev.portolan.simulator.cluster;

import java.time.Instant;

/**
 * A simulated Kubernetes controller, written as a pure function. The loop calls it again after
 * every change until it requests nothing more, so each call may make partial progress.
 */
@FunctionalInterface
interface SimulatedController {
    ControllerResult reconcileAll(ControllerSnapshot snapshot, Instant now);
}

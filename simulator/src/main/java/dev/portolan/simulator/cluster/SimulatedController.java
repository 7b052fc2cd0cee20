package dev.portolan.simulator.cluster;

/**
 * A simulated Kubernetes controller, which only requests effects. The loop calls it again after
 * every change until it requests nothing more, so each call may make partial progress.
 */
@FunctionalInterface
interface SimulatedController {
    void reconcileAll(ControllerPass pass);
}

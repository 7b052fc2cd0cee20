/**
 * Simulated member clusters for the demo, tests and what-if analysis. Each serves the Kubernetes
 * API from an in-memory store, and has controllers for pods, services and volumes. No container
 * images are run.
 */
@NullMarked
package dev.portolan.simulator;

import org.jspecify.annotations.NullMarked;

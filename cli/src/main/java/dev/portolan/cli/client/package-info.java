/**
 * The command line's clients for the Kubernetes and gRPC APIs. They run on fabric8's HTTP client,
 * and add the kubeconfig features that it lacks compared to kubectl.
 */
@NullMarked
package dev.portolan.cli.client;

import org.jspecify.annotations.NullMarked;

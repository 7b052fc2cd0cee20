/**
 * The Kubernetes REST API over a resource store. {@link dev.portolan.api.kube.KubernetesApi} turns
 * requests into responses without touching the network.
 *
 * <p>In the subpackages, {@code http} is the transport and {@code table} renders objects. {@code
 * verb}, {@code watch}, {@code review} and {@code discovery} serve the endpoints.
 */
@NullMarked
package dev.portolan.api.kube;

import org.jspecify.annotations.NullMarked;

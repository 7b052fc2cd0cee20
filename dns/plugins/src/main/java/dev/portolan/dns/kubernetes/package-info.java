/**
 * DNS for the services and pods of one Kubernetes cluster, as defined by <i>Kubernetes DNS-Based
 * Service Discovery</i> 1.1.0 and extended by CoreDNS. Watch events from a {@link
 * dev.portolan.dns.kubernetes.KubernetesSource} update an immutable index, and pure functions
 * answer queries from that index.
 */
@NullMarked
package dev.portolan.dns.kubernetes;

import org.jspecify.annotations.NullMarked;

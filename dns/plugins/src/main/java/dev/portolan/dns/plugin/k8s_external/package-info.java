/**
 * The {@code k8s_external} plugin, which resolves Services to their external addresses for clients
 * outside the cluster.
 */
@NullMarked
package dev.portolan.dns.plugin.k8s_external;

import org.jspecify.annotations.NullMarked;

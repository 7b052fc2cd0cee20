/**
 * Kubernetes API discovery: the served groups, versions and resources, the OpenAPI documents, and
 * the server version.
 */
@NullMarked
package dev.portolan.api.kube.discovery;

import org.jspecify.annotations.NullMarked;

/**
 * Authorization for the Kubernetes API and gRPC: RBAC, impersonation, and checks that prevent
 * privilege escalation through the content of a write.
 *
 * @see <a href="https://kubernetes.io/docs/reference/access-authn-authz/rbac/">RBAC</a>
 */
@NullMarked
package dev.portolan.api.access;

import org.jspecify.annotations.NullMarked;

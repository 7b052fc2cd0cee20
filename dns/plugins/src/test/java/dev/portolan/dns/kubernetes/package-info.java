/** Tests of the index and name lookup behind Kubernetes cluster DNS. */
@NullMarked
package dev.portolan.dns.kubernetes;

import org.jspecify.annotations.NullMarked;

/**
 * Integration tests of the member loops over the Kubernetes API: connecting, propagating objects
 * and collecting status.
 */
@NullMarked
package dev.portolan.daemon.members;

import org.jspecify.annotations.NullMarked;

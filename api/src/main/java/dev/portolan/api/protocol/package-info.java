/**
 * The HTTP-level types of the Kubernetes API: requests, responses, paths, media types and Status
 * errors.
 */
@NullMarked
package dev.portolan.api.protocol;

import org.jspecify.annotations.NullMarked;

/**
 * Typed amounts of CPU, memory and other resources, parsed and formatted as Kubernetes quantities.
 */
@NullMarked
package dev.portolan.model.quantity;

import org.jspecify.annotations.NullMarked;

/** Kubernetes' syntax of quantities, such as {@code 500m} and {@code 2Gi}. */
@NullMarked
package dev.portolan.interpreters.quantity;

import org.jspecify.annotations.NullMarked;

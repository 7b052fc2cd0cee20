/** Requests to servers that an administrator names. */
@NullMarked
package dev.portolan.api.outbound;

import org.jspecify.annotations.NullMarked;

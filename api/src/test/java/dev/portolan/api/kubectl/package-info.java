/** Integration tests that run the real kubectl against the API server. */
@NullMarked
package dev.portolan.api.kubectl;

import org.jspecify.annotations.NullMarked;

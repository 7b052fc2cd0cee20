/** Integration tests that call the API server over the network. */
@NullMarked
package dev.portolan.api;

import org.jspecify.annotations.NullMarked;

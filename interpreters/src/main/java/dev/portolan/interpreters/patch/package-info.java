/** JSON patch and JSON merge patch, for the API and for overrides, with limits on the result. */
@NullMarked
package dev.portolan.interpreters.patch;

import org.jspecify.annotations.NullMarked;

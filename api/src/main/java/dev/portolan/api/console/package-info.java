/** The web console's port: its static files, and the read-only part of the API that they use. */
@NullMarked
package dev.portolan.api.console;

import org.jspecify.annotations.NullMarked;

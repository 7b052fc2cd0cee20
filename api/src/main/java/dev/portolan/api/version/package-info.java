/** The version of this build, for the API's documents and the command line. */
@NullMarked
package dev.portolan.api.version;

import org.jspecify.annotations.NullMarked;

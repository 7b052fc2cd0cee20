/** Network addresses, certificates and keys as values, with their parsers. No I/O. */
@NullMarked
package dev.portolan.model.net;

import org.jspecify.annotations.NullMarked;

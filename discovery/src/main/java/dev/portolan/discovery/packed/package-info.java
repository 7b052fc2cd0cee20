/**
 * Compact binary encodings of addresses and endpoints, and lists that decode them on first access.
 */
@NullMarked
package dev.portolan.discovery.packed;

import org.jspecify.annotations.NullMarked;

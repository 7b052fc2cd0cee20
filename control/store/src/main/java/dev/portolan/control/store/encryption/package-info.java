/**
 * Encryption of Secrets before they enter the log, and rotation of its keys. See decision record
 * 0013.
 */
@NullMarked
package dev.portolan.control.store.encryption;

import org.jspecify.annotations.NullMarked;

/**
 * The data mover: an incremental TCP protocol that transfers snapshot generations between volume
 * agents. The module's README specifies the wire format.
 */
@NullMarked
package dev.portolan.replication.mover;

import org.jspecify.annotations.NullMarked;

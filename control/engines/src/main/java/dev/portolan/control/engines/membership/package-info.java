/**
 * Safety checks for adding and removing control nodes and for transferring leadership. They are
 * pure functions of the leader's status and run before anything is written to the log.
 */
@NullMarked
package dev.portolan.control.engines.membership;

import org.jspecify.annotations.NullMarked;

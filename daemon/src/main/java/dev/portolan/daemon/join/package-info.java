/**
 * Joining, checking and removing member clusters, for the command line. It acts with the
 * credentials of the user, never inside a control node.
 */
@NullMarked
package dev.portolan.daemon.join;

import org.jspecify.annotations.NullMarked;

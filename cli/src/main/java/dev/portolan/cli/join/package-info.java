/**
 * The implementation of {@code portolan join}, {@code unjoin} and {@code doctor}. This code runs in
 * the command line with the user's credentials, never in a control node.
 */
@NullMarked
package dev.portolan.cli.join;

import org.jspecify.annotations.NullMarked;

/**
 * Decides the steps of a drill, which starts an isolated copy of a protected application on a
 * replica (decision record 0017). Pure.
 */
@NullMarked
package dev.portolan.replication.drill;

import org.jspecify.annotations.NullMarked;

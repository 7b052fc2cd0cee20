/** Strategies that divide a replica count among ranked clusters, using only integer arithmetic. */
@NullMarked
package dev.portolan.scheduler.divide;

import org.jspecify.annotations.NullMarked;

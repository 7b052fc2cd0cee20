/**
 * The implementation of {@code portolan demo}: control nodes, simulated member clusters and a
 * sample shop in one process, with a scripted outage.
 */
@NullMarked
package dev.portolan.demo;

import org.jspecify.annotations.NullMarked;

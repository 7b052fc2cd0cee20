/**
 * Fault injection tests for the control store. Three control nodes run as processes whose disks and
 * network the test controls, while clients record every response. After a seeded fault, the test
 * checks that no acknowledged write is lost, that all nodes agree, and that every history is
 * linearizable.
 */
@NullMarked
package dev.portolan.chaos.control;

import org.jspecify.annotations.NullMarked;

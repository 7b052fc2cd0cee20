/** Tests of the demo, and a test federation built from the demo's components. */
@org.jspecify.annotations.NullMarked
package dev.portolan.demo;

/** Tests of service discovery. */
@NullMarked
package dev.portolan.discovery;

import org.jspecify.annotations.NullMarked;

/** Tests of Go template parsing and execution. */
@NullMarked
package dev.portolan.dns.template;

import org.jspecify.annotations.NullMarked;

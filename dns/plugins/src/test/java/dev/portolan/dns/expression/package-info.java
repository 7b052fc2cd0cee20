/** Tests of expression parsing and evaluation. */
@NullMarked
package dev.portolan.dns.expression;

import org.jspecify.annotations.NullMarked;

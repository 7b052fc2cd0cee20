/**
 * The expression language of the {@code view} and {@code template} plugins: a subset of <a
 * href="https://expr-lang.org/docs/language-definition">expr-lang</a> without statements such as
 * {@code let}. An expression is parsed and type-checked once, then evaluated for every query.
 */
@NullMarked
package dev.portolan.dns.expression;

import org.jspecify.annotations.NullMarked;

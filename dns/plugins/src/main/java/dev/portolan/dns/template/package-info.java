/**
 * An implementation of Go's <a href="https://pkg.go.dev/text/template">text/template</a>, limited
 * to the features that single-line DNS records need. A template is parsed once and executed for
 * every query.
 */
@NullMarked
package dev.portolan.dns.template;

import org.jspecify.annotations.NullMarked;

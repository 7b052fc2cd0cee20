/**
 * A CoreDNS-compatible Corefile parser: tokens with source positions, server blocks and their keys,
 * snippets, imports and environment variables. Each plugin interprets its own directive.
 */
@NullMarked
package dev.portolan.dns.corefile;

import org.jspecify.annotations.NullMarked;

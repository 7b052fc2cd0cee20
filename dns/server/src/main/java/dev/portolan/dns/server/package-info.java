/**
 * The network layer of the DNS server: listeners, routing of queries to server blocks, the response
 * cache and Corefile reloads.
 */
@NullMarked
package dev.portolan.dns.server;

import org.jspecify.annotations.NullMarked;

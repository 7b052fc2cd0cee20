/**
 * The {@code kubernetes} plugin, which serves DNS records for the services and pods of one cluster.
 */
@NullMarked
package dev.portolan.dns.plugin.kubernetes;

import org.jspecify.annotations.NullMarked;

/**
 * The {@code file} plugin, which serves zone files, and the query and transfer handling that all
 * zone-based plugins share.
 */
@NullMarked
package dev.portolan.dns.plugin.file;

import org.jspecify.annotations.NullMarked;

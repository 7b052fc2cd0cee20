/**
 * Immutable values that describe a multi-cluster service (KEP-1645): its name, exporters and
 * endpoints.
 */
@NullMarked
package dev.portolan.discovery.service;

import org.jspecify.annotations.NullMarked;

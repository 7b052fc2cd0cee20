/**
 * The controllers that write to member clusters: the copies of templates, the objects that Portolan
 * derives, and the conditions of ServiceExports.
 */
@NullMarked
package dev.portolan.propagation.copies;

import org.jspecify.annotations.NullMarked;

/** The rules for which stored objects are templates, and so can have copies in member clusters. */
@NullMarked
package dev.portolan.model.template;

import org.jspecify.annotations.NullMarked;

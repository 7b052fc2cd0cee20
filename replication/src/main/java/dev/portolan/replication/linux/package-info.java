/**
 * Linux file system calls that Java lacks, relative to open descriptors, for reading and writing
 * volumes whose content is hostile. Needs glibc 2.33 on amd64 or arm64.
 *
 * <p>File names, link targets and extended attributes are arbitrary bytes. They are held in strings
 * with one character for each byte (ISO 8859-1).
 */
@NullMarked
package dev.portolan.replication.linux;

import org.jspecify.annotations.NullMarked;

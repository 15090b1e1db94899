/**
 * The journal's files and its thread: the real {@code Disk} over one directory, and the loop that
 * writes all that waits with one append and one fsync. This package knows no protocol and no
 * network.
 *
 * <p>Start reading at {@link io.quorate.adapter.file.JournalThread}.
 */
package io.quorate.adapter.file;

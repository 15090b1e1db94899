/**
 * The journal's files and its thread: the real {@code Disk} over one directory, and the loop that
 * writes all queued requests with one append and one fsync. This package depends on no protocol and
 * no network.
 *
 * <p>Start reading at {@link io.quorate.adapter.file.JournalThread}.
 */
package io.quorate.adapter.file;
